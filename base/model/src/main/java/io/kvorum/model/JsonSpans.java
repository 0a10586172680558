package io.kvorum.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Finds values in well-formed JSON without parsing it. Positions are indexes into the array. Stateless. */
public final class JsonSpans {
    /** The result for a field or element that does not exist, also in malformed JSON. */
    public static final int NONE = -1;

    private JsonSpans() {}

    /**
     * The start of a field's value.
     *
     * @param object the start of the object, or NONE
     * @param name without characters that JSON escapes
     */
    public static int field(byte[] json, int object, String name) {
        if (!is(json, object, '{')) {
            return NONE;
        }
        byte[] wanted = name.getBytes(StandardCharsets.US_ASCII);
        for (int at = first(json, object); is(json, at, '"'); ) {
            int nameEnd = stringEnd(json, at);
            int value = skipSpace(json, skipSpace(json, nameEnd) + 1);
            if (value >= json.length) {
                return NONE;
            }
            if (Arrays.equals(json, at + 1, nameEnd - 1, wanted, 0, wanted.length)) {
                return value;
            }
            at = next(json, end(json, value));
        }
        return NONE;
    }

    /** As {@link #field(byte[], int, String)}, for a field of the object in the field {@code parent}. */
    public static int field(byte[] json, int object, String parent, String name) {
        return field(json, field(json, object, parent), name);
    }

    /** The start of the first element of an array, or of the first field of an object; NONE if it is empty. */
    public static int first(byte[] json, int container) {
        if (!is(json, container, '{') && !is(json, container, '[')) {
            return NONE;
        }
        int at = skipSpace(json, container + 1);
        return at >= json.length || json[at] == '}' || json[at] == ']' ? NONE : at;
    }

    /** The start of the element or field that follows the value that ends here; NONE after the last one. */
    public static int next(byte[] json, int end) {
        int at = skipSpace(json, end);
        return is(json, at, ',') ? skipSpace(json, at + 1) : NONE;
    }

    /** The position after the value that starts here. */
    public static int end(byte[] json, int value) {
        int end = findEnd(json, value);
        return end == NONE ? json.length : end;
    }

    /** Returns the position after the value; NONE if no closing bracket or delimiter ends the value. */
    private static int findEnd(byte[] json, int value) {
        int depth = 0;
        int at = value;
        while (at < json.length) {
            byte next = json[at];
            if (depth == 0 && (next == ',' || next == '}' || next == ']' || isSpace(next))) {
                return at;
            }
            at = next == '"' ? stringEnd(json, at) : at + 1;
            if (next == '{' || next == '[') {
                depth++;
            } else if ((next == '}' || next == ']') && --depth == 0) {
                return at;
            }
        }
        return NONE;
    }

    /** Returns true if the text starts with a JSON object and contains the end of that object. */
    public static boolean isComplete(byte[] json) {
        return is(json, 0, '{') && findEnd(json, 0) != NONE;
    }

    /** The content of the string that starts here, with its escapes; empty for any other value and for NONE. */
    public static String rawString(byte[] json, int value) {
        return is(json, value, '"')
                ? new String(json, value + 1, Math.max(0, stringEnd(json, value) - value - 2), StandardCharsets.UTF_8)
                : "";
    }

    private static int stringEnd(byte[] json, int quote) {
        for (int at = quote + 1; at < json.length; at++) {
            if (json[at] == '"') {
                return at + 1;
            }
            if (json[at] == '\\') {
                at++;
            }
        }
        return json.length;
    }

    private static int skipSpace(byte[] json, int from) {
        int at = from;
        while (at < json.length && isSpace(json[at])) {
            at++;
        }
        return at;
    }

    private static boolean isSpace(byte value) {
        return value == ' ' || value == '\n' || value == '\r' || value == '\t';
    }

    private static boolean is(byte[] json, int at, char wanted) {
        return at >= 0 && at < json.length && json[at] == wanted;
    }
}
