package io.kvorum.apiserver.webhook;

/** A webhook that could not be asked, or whose answer is none; the message says which address and why. */
public final class WebhookFailure extends RuntimeException {
    public WebhookFailure(String message) {
        super(message);
    }

    public WebhookFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
