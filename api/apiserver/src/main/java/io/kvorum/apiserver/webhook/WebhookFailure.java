package io.kvorum.apiserver.webhook;

/** Thrown when a webhook call fails or its response is invalid. The message has the address and the cause. */
public final class WebhookFailure extends RuntimeException {
    public WebhookFailure(String message) {
        super(message);
    }

    public WebhookFailure(String message, Throwable cause) {
        super(message, cause);
    }
}
