package io.kvorum.cel;

import java.util.AbstractList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.function.BiPredicate;

/** A list of type {@code set} or {@code map}: equality ignores the order, and concatenation is a union. Immutable. */
final class UnorderedList extends AbstractList<Object> implements RandomAccess {
    private final List<Object> elements;
    private final List<String> keys;

    /** @param keys the fields that identify an element; empty for a set */
    UnorderedList(List<Object> elements, List<String> keys) {
        this.elements = elements;
        this.keys = keys;
    }

    @Override
    public Object get(int index) {
        return elements.get(index);
    }

    @Override
    public int size() {
        return elements.size();
    }

    boolean hasSameElements(List<?> other, BiPredicate<Object, Object> equality) {
        if (size() != other.size()) {
            return false;
        }
        Map<Object, Object> own = byIdentity();
        return other.stream().allMatch(each -> {
            Object match = own.get(identity(each));
            return match != null && equality.test(match, each);
        });
    }

    /** Returns the union of both lists. An element of the other list replaces the element with the same identity and takes its position. */
    UnorderedList union(List<?> other) {
        Map<Object, Object> all = byIdentity();
        other.forEach(each -> all.put(identity(each), each));
        return new UnorderedList(List.copyOf(all.values()), keys);
    }

    private Map<Object, Object> byIdentity() {
        Map<Object, Object> indexed = new LinkedHashMap<>();
        elements.forEach(each -> indexed.put(identity(each), each));
        return indexed;
    }

    private Object identity(Object element) {
        return !keys.isEmpty() && element instanceof Map<?, ?> fields
                ? keys.stream().map(key -> Optional.ofNullable(fields.get(key))).toList()
                : element;
    }

    /** Returns a short text, because error messages contain a function's arguments, which may be long. */
    @Override
    public String toString() {
        return "a list of " + size();
    }
}
