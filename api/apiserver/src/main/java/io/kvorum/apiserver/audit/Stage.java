package io.kvorum.apiserver.audit;

/** The request stage at which an audit event is recorded. */
enum Stage {
    /** Recorded before the request is handled. */
    REQUEST_RECEIVED("RequestReceived"),
    /** Only for long-running requests, such as watches, and for unauthenticated requests. */
    RESPONSE_STARTED("ResponseStarted"),
    RESPONSE_COMPLETE("ResponseComplete"),
    /** Upstream's stage for a handler panic. In Kvorum, such a request completes with status 500. */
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
