package io.kvorum.model;

import java.util.Arrays;

/** Removes the managed fields from an object's JSON before it is parsed. They are half of many objects, and few readers need them. */
public final class ManagedFieldsText {
    private ManagedFieldsText() {}

    /** Overwrites the entries with spaces, in the object that starts at this index. */
    public static void blank(byte[] json, int object) {
        int list = JsonSpans.field(json, object, "metadata", "managedFields");
        int first = JsonSpans.first(json, list);
        if (first != JsonSpans.NONE) {
            Arrays.fill(json, first, Math.max(first, JsonSpans.end(json, list) - 1), (byte) ' ');
        }
    }

    /** Returns a copy of the object without the entries. */
    public static byte[] without(Bytes json) {
        byte[] copy = json.toByteArray();
        blank(copy, 0);
        return copy;
    }
}
