package io.kvorum.sql;

/** The address, user and password of a database server, from {@code --datastore-endpoint}. Prints only its scheme. */
public record Endpoint(String text) {
    private static final String SEPARATOR = "://";

    /** What stands before {@code ://}; empty without one. */
    static String schemeOf(String text) {
        int end = text.indexOf(SEPARATOR);
        return end < 0 ? "" : text.substring(0, end);
    }

    /** What stands behind {@code ://}. */
    String withoutScheme() {
        int end = text.indexOf(SEPARATOR);
        return end < 0 ? text : text.substring(end + SEPARATOR.length());
    }

    @Override
    public String toString() {
        return schemeOf(text) + "://…";
    }
}
