package io.kvorum.apiserver.audit;

/** The request stage at which an audit event is recorded. */
enum Stage {
    /** Before anything is done about it. */
    REQUEST_RECEIVED("RequestReceived"),
    /** Only for long-running requests, such as watches, and for unauthenticated requests. */
    RESPONSE_STARTED("ResponseStarted"),
    RESPONSE_COMPLETE("ResponseComplete"),
    /** Upstream's for a handler that crashes; here such a request completes with 500. */
    PANIC("Panic");

    private final String text;

    Stage(String text) {
        this.text = text;
    }

    /** The name in policies and events. */
    String text() {
        return text;
    }
}
