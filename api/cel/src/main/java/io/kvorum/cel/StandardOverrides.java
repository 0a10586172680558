package io.kvorum.cel;

import dev.cel.common.CelOptions;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelRuntimeBuilder;
import dev.cel.runtime.CelRuntimeLibrary;
import dev.cel.runtime.CelStandardFunctions;
import dev.cel.runtime.CelStandardFunctions.StandardFunction;
import dev.cel.runtime.RuntimeEquality;
import dev.cel.runtime.RuntimeHelpers;
import dev.cel.runtime.standard.AddOperator.AddOverload;
import dev.cel.runtime.standard.CelStandardOverload;
import dev.cel.runtime.standard.StringFunction.StringOverload;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Replaces the standard functions that behave differently in Kubernetes: equality, list concatenation and {@code string()}. Also replaces
 * {@code matches}, because the library limits a pattern's size only after compiling it. Thread-safe.
 */
@SuppressWarnings("Immutable")
final class StandardOverrides implements CelRuntimeLibrary {
    static final CelStandardFunctions REMAINING = CelStandardFunctions.newBuilder()
            .excludeFunctions(
                    StandardFunction.EQUALS,
                    StandardFunction.NOT_EQUALS,
                    StandardFunction.ADD,
                    StandardFunction.STRING,
                    StandardFunction.MATCHES)
            .build();

    private final CelOptions options;
    private final RuntimeEquality standard;

    StandardOverrides(CelOptions options) {
        this.options = options;
        this.standard = RuntimeEquality.create(RuntimeHelpers.create(), options);
    }

    @Override
    public void setRuntimeOptions(CelRuntimeBuilder builder) {
        builder.addFunctionBindings(CelFunctionBinding.fromOverloads(
                "_==_", CelFunctionBinding.from("equals", Object.class, Object.class, this::isEqual)));
        builder.addFunctionBindings(CelFunctionBinding.fromOverloads(
                "_!=_",
                CelFunctionBinding.from(
                        "not_equals", Object.class, Object.class, (one, other) -> !isEqual(one, other))));
        builder.addFunctionBindings(CelFunctionBinding.fromOverloads(
                "matches",
                CelFunctionBinding.from("matches", String.class, String.class, StringFunctions::matches),
                CelFunctionBinding.from("matches_string", String.class, String.class, StringFunctions::matches)));
        replace(
                builder,
                "_+_",
                AddOverload.values(),
                CelFunctionBinding.from("add_list", List.class, List.class, StandardOverrides::concatenate));
        replace(
                builder,
                "string",
                StringOverload.values(),
                CelFunctionBinding.from("double_to_string", Double.class, StringFormat::number),
                CelFunctionBinding.from("duration_to_string", Duration.class, StringFormat::duration),
                CelFunctionBinding.from("timestamp_to_string", Instant.class, StringFormat::timestamp));
    }

    private void replace(
            CelRuntimeBuilder builder,
            String function,
            CelStandardOverload[] overloads,
            CelFunctionBinding... replacements) {
        Map<String, CelFunctionBinding> bindings = new LinkedHashMap<>();
        Stream.concat(
                        Stream.of(overloads).map(each -> each.newFunctionBinding(options, standard)),
                        Stream.of(replacements))
                .forEach(each -> bindings.put(each.getOverloadId(), each));
        builder.addFunctionBindings(CelFunctionBinding.fromOverloads(function, bindings.values()));
    }

    private boolean isEqual(Object one, Object other) {
        return switch (one) {
            case UnorderedList list when other instanceof List<?> second -> list.hasSameElements(second, this::isEqual);
            case List<?> list when other instanceof List<?> second -> hasSameOrder(list, second);
            case ObjectView object
            when other instanceof ObjectView second -> object.hasSameFields(second, this::isEqual);
            case Optional<?> value
            when value.isPresent() && other instanceof Optional<?> second && second.isPresent() ->
                isEqual(value.get(), second.get());
            default -> standard.objectEquals(one, other);
        };
    }

    private boolean hasSameOrder(List<?> one, List<?> other) {
        Iterator<?> second = other.iterator();
        return one.size() == other.size() && one.stream().allMatch(each -> isEqual(each, second.next()));
    }

    @SuppressWarnings("unchecked")
    private static Object concatenate(List<?> one, List<?> other) {
        return one instanceof UnorderedList list
                ? list.union(other)
                : RuntimeHelpers.concat((List<Object>) one, (List<Object>) other);
    }
}
