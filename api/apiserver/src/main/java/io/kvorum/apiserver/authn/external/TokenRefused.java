package io.kvorum.apiserver.authn.external;

/** A token that lets nobody in; the message says why, in upstream's words, which people search for. */
final class TokenRefused extends Exception {
    private static final long serialVersionUID = 1;

    TokenRefused(String message) {
        super(message);
    }
}
