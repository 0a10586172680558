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

    /** As policies and events have it. */
    String text() {
        return text;
    }

    boolean has(Level other) {
        return compareTo(other) >= 0;
    }
}
