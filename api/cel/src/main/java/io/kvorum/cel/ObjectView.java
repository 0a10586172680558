package io.kvorum.cel;

import dev.cel.common.exceptions.CelInvalidArgumentException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.MapType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.values.CelValue;
import dev.cel.common.values.SelectableValue;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A CEL view of a JSON object. It is a native CEL value, because the runtime visits every entry of any other map on each access. As
 * immutable as the object.
 */
@SuppressWarnings("Immutable")
class ObjectView extends CelValue implements SelectableValue<Object>, Map<Object, Object> {
    private final JsonNode object;
    private final Function<String, @Nullable ValueType> types;
    private final boolean hasFields;

    /**
     * @param types the value types by JSON name; null for a value that is hidden from expressions
     * @param hasFields true if the names are field names, which expressions may have to escape; false for arbitrary map keys
     */
    ObjectView(JsonNode object, Function<String, @Nullable ValueType> types, boolean hasFields) {
        this.object = object;
        this.types = types;
        this.hasFields = hasFields;
    }

    @Override
    public @Nullable Object get(@Nullable Object key) {
        if (!(key instanceof String name)) {
            return null;
        }
        String field = hasFields && !object.has(name) ? FieldNames.unescape(name) : name;
        ValueType type = types.apply(field);
        JsonNode value = object.get(field);
        return type == null || value == null ? null : type.read(value);
    }

    @Override
    public Object select(Object name) {
        return find(name).orElseThrow(() -> new CelInvalidArgumentException(Expression.NO_KEY + name));
    }

    @Override
    public Optional<Object> find(Object name) {
        return Optional.ofNullable(get(name));
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return object.size();
    }

    @Override
    public boolean isEmpty() {
        return object.isEmpty();
    }

    @Override
    public Set<Object> keySet() {
        return Set.copyOf(object.propertyNames());
    }

    @Override
    public Set<Entry<Object, Object>> entrySet() {
        return object.propertyStream()
                .flatMap(each -> find(each.getKey()).stream().map(value -> (Entry<Object, Object>)
                        new AbstractMap.SimpleImmutableEntry<Object, Object>(each.getKey(), value)))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    @Override
    public Collection<Object> values() {
        return entrySet().stream().map(Entry::getValue).toList();
    }

    @Override
    public boolean containsValue(@Nullable Object value) {
        return values().contains(value);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ObjectView view
                ? object.equals(view.object)
                : other instanceof Map<?, ?> map && entrySet().equals(map.entrySet());
    }

    /** Compares known fields with the given equality, and preserved unknown fields as JSON. */
    boolean hasSameFields(ObjectView other, BiPredicate<Object, Object> equality) {
        return object.equals(other.object)
                || (size() == other.size()
                        && object.propertyStream().allMatch(field -> {
                            ValueType type = types.apply(field.getKey());
                            JsonNode second = other.object.get(field.getKey());
                            return second != null
                                    && (field.getValue().equals(second)
                                            || (type != null
                                                    && equality.test(type.read(field.getValue()), type.read(second))));
                        }));
    }

    @Override
    public int hashCode() {
        return entrySet().hashCode();
    }

    @Override
    public Object value() {
        return this;
    }

    @Override
    public boolean isZeroValue() {
        return isEmpty();
    }

    @Override
    public CelType celType() {
        return MapType.create(SimpleType.STRING, SimpleType.DYN);
    }

    /** Returns a short text, because function error messages include their arguments, which may be large. */
    @Override
    public String toString() {
        return "an object";
    }

    @Override
    public Object put(Object key, Object value) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Object remove(@Nullable Object key) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void putAll(Map<?, ?> entries) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void clear() {
        throw new UnsupportedOperationException();
    }
}
