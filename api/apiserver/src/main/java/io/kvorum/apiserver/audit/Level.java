package io.kvorum.apiserver.audit;

/** How much of a request is recorded; each level has all of the one before. */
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
