package io.kvorum.cel;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The variables and features available to an expression. Immutable.
 *
 * @param hasObjects whether it can build objects and patches
 * @param hasBindings whether it can use {@code cel.bind}
 */
public record Scope(Map<String, ValueType> variables, boolean hasObjects, boolean hasBindings) {
    public static final Scope EMPTY = new Scope(Map.of(), false, false);

    public Scope {
        variables = Map.copyOf(variables);
    }

    public Scope with(String name, ValueType type) {
        Map<String, ValueType> more = new LinkedHashMap<>(variables);
        more.put(name, type);
        return new Scope(more, hasObjects, hasBindings);
    }

    public Scope without(String name) {
        Map<String, ValueType> fewer = new LinkedHashMap<>(variables);
        fewer.remove(name);
        return new Scope(fewer, hasObjects, hasBindings);
    }

    public Scope withObjects() {
        return new Scope(variables, true, hasBindings);
    }

    public Scope withBindings() {
        return new Scope(variables, hasObjects, true);
    }
}
