package io.kvorum.cel;

import dev.cel.checker.CelCheckerBuilder;
import dev.cel.common.CelFunctionDecl;
import dev.cel.common.CelOverloadDecl;
import dev.cel.common.types.CelType;
import dev.cel.compiler.CelCompilerLibrary;
import dev.cel.parser.CelParserBuilder;
import dev.cel.runtime.CelFunctionBinding;
import dev.cel.runtime.CelRuntimeBuilder;
import dev.cel.runtime.CelRuntimeLibrary;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Collects custom function declarations and bindings for CEL. Filled once, then thread-safe. */
final class Functions implements CelCompilerLibrary, CelRuntimeLibrary {
    /** The built-in CEL function that gets additional overloads, which CEL resolves by argument type alone. */
    private static final String CONVERSION = "string";

    /** The type of a function's argument or result. */
    record Parameter<T>(CelType cel, Class<T> java) {}

    /** The implementation of a function with any number of arguments. */
    interface Body {
        Object apply(Object[] arguments);
    }

    private final Map<String, List<CelOverloadDecl>> declared = new LinkedHashMap<>();
    private final Map<String, List<CelFunctionBinding>> bound = new LinkedHashMap<>();

    /** Declares a function without arguments, such as {@code format.uri()}. */
    Functions constant(String name, CelType result, Supplier<Object> body) {
        return add(name, false, result, List.of(), _ -> body.get());
    }

    /** Declares a global function, such as {@code quantity("1Gi")}. */
    <A> Functions global(String name, CelType result, Parameter<A> argument, Function<A, Object> body) {
        return add(name, false, result, List.of(argument), each -> body.apply(argument.java.cast(each[0])));
    }

    <A, B> Functions global(
            String name, CelType result, Parameter<A> first, Parameter<B> second, BiFunction<A, B, Object> body) {
        return add(
                name,
                false,
                result,
                List.of(first, second),
                each -> body.apply(first.java.cast(each[0]), second.java.cast(each[1])));
    }

    /** Declares a member function, such as {@code url.getHost()}. */
    <A> Functions member(String name, CelType result, Parameter<A> target, Function<A, Object> body) {
        return add(name, true, result, List.of(target), each -> body.apply(target.java.cast(each[0])));
    }

    <A, B> Functions member(
            String name, CelType result, Parameter<A> target, Parameter<B> argument, BiFunction<A, B, Object> body) {
        return add(
                name,
                true,
                result,
                List.of(target, argument),
                each -> body.apply(target.java.cast(each[0]), argument.java.cast(each[1])));
    }

    Functions add(String name, boolean isMember, CelType result, List<Parameter<?>> parameters, Body body) {
        String id = Stream.concat(
                        Stream.of(isMember ? "k8s_member" : "k8s", name.replace('.', '_')),
                        parameters.stream().map(each -> id(each.cel)))
                .collect(Collectors.joining("_"));
        CelType[] types = parameters.stream().map(Parameter::cel).toArray(CelType[]::new);
        declared.computeIfAbsent(name, _ -> new ArrayList<>())
                .add(
                        isMember
                                ? CelOverloadDecl.newMemberOverload(id, result, types)
                                : CelOverloadDecl.newGlobalOverload(id, result, types));
        bound.computeIfAbsent(name, _ -> new ArrayList<>()).add(binding(id, parameters, body));
        return this;
    }

    /**
     * Binds a function's implementation. The CEL runtime needs unary and binary functions to be bound through its unary and binary
     * interfaces. All implementations are stateless, although their type cannot declare that.
     */
    @SuppressWarnings("Immutable")
    private static CelFunctionBinding binding(String id, List<Parameter<?>> parameters, Body body) {
        List<Class<?>> classes =
                parameters.stream().<Class<?>>map(Parameter::java).toList();
        return switch (classes.size()) {
            case 1 -> CelFunctionBinding.from(id, classes.getFirst(), one -> body.apply(new Object[] {one}));
            case 2 ->
                CelFunctionBinding.from(
                        id, classes.getFirst(), classes.getLast(), (one, two) -> body.apply(new Object[] {one, two}));
            default -> CelFunctionBinding.from(id, classes, (Object[] arguments) -> body.apply(arguments));
        };
    }

    private static String id(CelType type) {
        return Stream.concat(Stream.of(type.name()), type.parameters().stream().map(Functions::id))
                .collect(Collectors.joining("_"))
                .replace('.', '_');
    }

    @Override
    public void setParserOptions(CelParserBuilder builder) {}

    @Override
    public void setCheckerOptions(CelCheckerBuilder builder) {
        declared.forEach((name, overloads) ->
                builder.addFunctionDeclarations(CelFunctionDecl.newFunctionDeclaration(name, overloads)));
    }

    @Override
    public void setRuntimeOptions(CelRuntimeBuilder builder) {
        bound.forEach((name, bindings) -> builder.addFunctionBindings(
                name.equals(CONVERSION) ? bindings : CelFunctionBinding.fromOverloads(name, bindings)));
    }

    static RuntimeException failed(String message) {
        return new dev.cel.common.exceptions.CelInvalidArgumentException(message);
    }

    static List<Parameter<?>> types(Parameter<?>... types) {
        return Arrays.asList(types);
    }
}
