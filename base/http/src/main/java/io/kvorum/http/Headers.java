package io.kvorum.http;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;

/** HTTP header fields in insertion order; names are case-insensitive. Not thread-safe. */
public final class Headers {
    private record Field(String name, String value) {}

    private final List<Field> fields = new ArrayList<>();

    public static Headers copyOf(Headers other) {
        Headers copy = new Headers();
        copy.fields.addAll(other.fields);
        return copy;
    }

    public Optional<String> first(String name) {
        for (int i = 0; i < fields.size(); i++) {
            if (isNamed(i, name)) {
                return Optional.of(fields.get(i).value);
            }
        }
        return Optional.empty();
    }

    public List<String> all(String name) {
        List<String> values = new ArrayList<>(0);
        for (int i = 0; i < fields.size(); i++) {
            if (isNamed(i, name)) {
                values.add(fields.get(i).value);
            }
        }
        return Collections.unmodifiableList(values);
    }

    private boolean isNamed(int index, String name) {
        return fields.get(index).name.equalsIgnoreCase(name);
    }

    public Headers add(String name, String value) {
        if (value.indexOf('\n') >= 0 || value.indexOf('\r') >= 0) {
            throw new IllegalArgumentException("header " + name + " must not contain a line break");
        }
        fields.add(new Field(name, value));
        return this;
    }

    /** Replaces all values of the named header. */
    public Headers set(String name, String value) {
        remove(name);
        return add(name, value);
    }

    public Headers remove(String name) {
        for (int i = fields.size() - 1; i >= 0; i--) {
            if (isNamed(i, name)) {
                fields.remove(i);
            }
        }
        return this;
    }

    public void forEach(BiConsumer<String, String> action) {
        for (Field field : fields) {
            action.accept(field.name, field.value);
        }
    }
}
