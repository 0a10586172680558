package io.kvorum.cel;

import dev.cel.common.exceptions.CelInvalidArgumentException;
import dev.cel.common.types.CelType;
import dev.cel.common.types.SimpleType;
import dev.cel.common.values.CelValue;
import dev.cel.common.values.SelectableValue;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Named values that are computed when an expression first reads them. Not thread-safe. */
@SuppressWarnings("Immutable")
public final class LazyValues extends CelValue implements SelectableValue<Object> {
    /** Computes a value. */
    public interface Source {
        /** @return null for an unknown name */
        @Nullable
        Object value(String name) throws EvaluationFailed;
    }

    private final Source source;
    private final Map<String, Object> known = new HashMap<>();

    public LazyValues(Source source) {
        this.source = source;
    }

    @Override
    public Object select(Object name) {
        return find(name).orElseThrow(() -> new CelInvalidArgumentException(Expression.NO_KEY + name));
    }

    @Override
    public Optional<Object> find(Object name) {
        String text = name.toString();
        Object value = known.get(text);
        if (value == null) {
            value = compute(text);
            if (value != null) {
                known.put(text, value);
            }
        }
        return Optional.ofNullable(value);
    }

    private @Nullable Object compute(String name) {
        try {
            return source.value(name);
        } catch (EvaluationFailed e) {
            throw new CelInvalidArgumentException(
                    "composited variable \"%s\" fails to evaluate: %s".formatted(name, e.getMessage()));
        }
    }

    @Override
    public Object value() {
        return this;
    }

    @Override
    public boolean isZeroValue() {
        return false;
    }

    @Override
    public CelType celType() {
        return SimpleType.DYN;
    }
}
