package io.kvorum.cel;

import java.util.AbstractList;
import java.util.RandomAccess;
import tools.jackson.databind.JsonNode;

/** A CEL view of a JSON array. As immutable as the array. */
final class ListView extends AbstractList<Object> implements RandomAccess {
    private final JsonNode array;
    private final ValueType items;

    ListView(JsonNode array, ValueType items) {
        this.array = array;
        this.items = items;
    }

    @Override
    public Object get(int index) {
        return items.read(array.path(index));
    }

    @Override
    public int size() {
        return array.size();
    }

    /** Returns a short text, because function error messages include their arguments, which may be large. */
    @Override
    public String toString() {
        return "a list of " + size();
    }
}
