package io.kvorum.client.informer;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replaces parts of a newly decoded model object with equal ones that are already in memory. A decoded object consists mostly of empty
 * collections, repeated strings and parts of its template. Neither object may be modified afterwards. Thread-safe.
 */
final class Deduplication {
    private static final String MODEL_PACKAGE = HasMetadata.class.getPackageName();
    private static final int MAX_CACHED_STRING_LENGTH = 128;

    /** Recent strings by hash code. A data race only loses an entry, because strings are immutable. */
    private static final @Nullable String[] STRINGS = new String[4096];

    /** The instance fields of a model class; empty for any other class, whose instances are not shared. */
    private static final ClassValue<Field[]> FIELDS = new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Class<?> each = type; each != Object.class; each = each.getSuperclass()) {
                if (!each.getName().startsWith(MODEL_PACKAGE)) {
                    return new Field[0];
                }
                for (Field field : each.getDeclaredFields()) {
                    if (Modifier.isStatic(field.getModifiers())) {
                        continue;
                    }
                    if (Modifier.isFinal(field.getModifiers()) || !field.trySetAccessible()) {
                        return new Field[0];
                    }
                    fields.add(field);
                }
            }
            return fields.toArray(new Field[0]);
        }
    };

    private Deduplication() {}

    /** @param similar an object to which this was applied before; it is not changed */
    static void apply(HasMetadata object, @Nullable HasMetadata similar) {
        try {
            var _ = shared(object, similar);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("the fields were made accessible", e);
        }
    }

    /** Returns {@code similar} if it is equal to the value. Otherwise returns the value, with its parts shared. */
    private static @Nullable Object shared(@Nullable Object value, @Nullable Object similar)
            throws IllegalAccessException {
        if (value == null) {
            return null;
        } else if (value instanceof String text) {
            return text.equals(similar) ? similar : cached(text);
        } else if (value.getClass() == ArrayList.class) {
            return sharedList((ArrayList<?>) value, similar instanceof ArrayList<?> list ? list : List.of());
        } else if (value.getClass() == LinkedHashMap.class) {
            return sharedMap((Map<?, ?>) value, similar instanceof Map<?, ?> map ? map : Map.of());
        } else if (value instanceof Number || value instanceof Boolean) {
            return value.equals(similar) ? similar : value;
        }
        Field[] fields = FIELDS.get(value.getClass());
        if (fields.length == 0) {
            return value;
        }
        return sharedModel(value, fields, similar != null && similar.getClass() == value.getClass() ? similar : null);
    }

    @SuppressWarnings("ReferenceEquality") // Equal parts are identical once they are shared.
    private static @Nullable Object sharedModel(Object model, Field[] fields, @Nullable Object similar)
            throws IllegalAccessException {
        boolean isEqual = similar != null;
        for (Field field : fields) {
            Object own = field.get(model);
            if (own == null && !isEqual) {
                continue;
            }
            Object other = similar == null ? null : field.get(similar);
            Object part = shared(own, other);
            if (part != own) {
                field.set(model, part);
            }
            isEqual &= part == other;
        }
        return isEqual ? similar : model;
    }

    @SuppressWarnings("ReferenceEquality") // Equal parts are identical once they are shared.
    private static List<?> sharedList(List<?> list, List<?> similar) throws IllegalAccessException {
        if (list.isEmpty()) {
            return Collections.emptyList();
        }
        List<@Nullable Object> elements = new ArrayList<>(list.size());
        boolean isEqual = list.size() == similar.size();
        for (int i = 0; i < list.size(); i++) {
            Object other = i < similar.size() ? similar.get(i) : null;
            Object element = shared(list.get(i), other != null || i == 0 ? other : elements.get(i - 1));
            elements.add(element);
            isEqual &= element == other;
        }
        return isEqual ? similar : elements;
    }

    /** Does not use {@code equals}, which ignores the spelling of a quantity. */
    @SuppressWarnings({"ReferenceEquality", "unchecked"}) // A value is replaced with an equal one.
    private static Map<?, ?> sharedMap(Map<?, ?> map, Map<?, ?> similar) throws IllegalAccessException {
        if (map.isEmpty()) {
            return Collections.emptyMap();
        }
        boolean isEqual = map.size() == similar.size();
        for (var entry : ((Map<Object, @Nullable Object>) map).entrySet()) {
            Object other = similar.get(entry.getKey());
            entry.setValue(shared(entry.getValue(), other));
            isEqual &= other != null && entry.getValue() == other;
        }
        return isEqual ? similar : map;
    }

    private static String cached(String text) {
        if (text.length() > MAX_CACHED_STRING_LENGTH) {
            return text;
        }
        int slot = text.hashCode() & (STRINGS.length - 1);
        String known = STRINGS[slot];
        if (known != null && known.equals(text)) {
            return known;
        }
        STRINGS[slot] = text;
        return text;
    }
}
