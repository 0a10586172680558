package io.kvorum.apiserver.audit;

/** The audit level. Each level includes the previous one. */
enum Level {
    NONE("None"),
    METADATA("Metadata"),
    REQUEST("Request"),
    REQUEST_RESPONSE("RequestResponse");

    private final String text;

    Level(String text) {
        this.text = text;
    }

    /** The name in policies and events. */
    String text() {
        return text;
    }

    boolean has(Level other) {
        return compareTo(other) >= 0;
    }
}
