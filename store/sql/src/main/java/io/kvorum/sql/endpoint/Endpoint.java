package io.kvorum.sql.endpoint;

/** The address, user and password of a database server, from {@code --datastore-endpoint}. Prints only its scheme. */
public record Endpoint(String text) {
    private static final String SEPARATOR = "://";

    /** The text before {@code ://}; empty if there is none. */
    static String schemeOf(String text) {
        int end = text.indexOf(SEPARATOR);
        return end < 0 ? "" : text.substring(0, end);
    }

    /** The text after {@code ://}. */
    public String withoutScheme() {
        int end = text.indexOf(SEPARATOR);
        return end < 0 ? text : text.substring(end + SEPARATOR.length());
    }

    @Override
    public String toString() {
        return schemeOf(text) + "://…";
    }
}
