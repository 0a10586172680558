package io.kvorum.apimachinery.protobuf;

import io.kvorum.model.Bytes;
import io.kvorum.model.JsonSpans;
import java.util.Arrays;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads JSON values in any order and without copying them, which a streaming parser cannot. Each method that returns a value moves past
 * it. Not thread-safe.
 */
final class JsonCursor {
    private final byte[] json;
    private final Bytes whole;
    private int position;

    JsonCursor(byte[] json) {
        this.json = json;
        this.whole = Bytes.wrap(json);
    }

    int position() {
        return position;
    }

    void moveTo(int next) {
        position = next;
    }

    /** Skips white space and returns the next character. */
    byte peek() {
        while (at(position) <= ' ') {
            position++;
        }
        return json[position];
    }

    boolean isNull() {
        return peek() == 'n';
    }

    /** Moves into the object or array at the cursor, or on from one of its values. Returns false, and moves past it, at its end. */
    boolean next() {
        byte delimiter = peek();
        position++;
        if (delimiter == '{' || delimiter == '[') {
            return (peek() != '}' && peek() != ']') || next();
        }
        if (delimiter != ',' && delimiter != '}' && delimiter != ']') {
            throw malformed();
        }
        return delimiter == ',';
    }

    /** Returns the positions of an array's elements. */
    int[] elements() {
        int[] starts = new int[8];
        int count = 0;
        while (next()) {
            if (count == starts.length) {
                starts = Arrays.copyOf(starts, 2 * count);
            }
            starts[count++] = position;
            skip();
        }
        return Arrays.copyOf(starts, count);
    }

    /** Returns the name of a field, and moves to its value. */
    Bytes name() {
        Bytes name = string();
        expect(':');
        return name;
    }

    /** Returns the content of a string in UTF-8. */
    Bytes string() {
        expect('"');
        int start = position;
        int end = start;
        while (end < json.length && json[end] != '"' && json[end] != '\\') {
            end++;
        }
        if (at(end) == '"') {
            position = end + 1;
            return whole.slice(start, end);
        }
        position = JsonSpans.end(json, start - 1);
        return Bytes.utf8(JsonMapper.shared().readValue(json, start - 1, position - start + 1, String.class));
    }

    /** Returns the JSON of any value. */
    Bytes raw() {
        var _ = peek();
        int start = position;
        skip();
        return whole.slice(start, position);
    }

    void skip() {
        var _ = peek();
        position = JsonSpans.end(json, position);
    }

    private void expect(char wanted) {
        if (peek() != wanted) {
            throw malformed();
        }
        position++;
    }

    private byte at(int index) {
        if (index >= json.length) {
            throw malformed();
        }
        return json[index];
    }

    private SchemaMismatch malformed() {
        return new SchemaMismatch("malformed JSON at byte " + position);
    }
}
