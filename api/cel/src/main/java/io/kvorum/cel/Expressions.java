package io.kvorum.cel;

import com.google.common.collect.ImmutableCollection;
import com.google.common.collect.ImmutableMap;
import dev.cel.common.CelAbstractSyntaxTree;
import dev.cel.common.CelIssue;
import dev.cel.common.CelOptions;
import dev.cel.common.CelValidationException;
import dev.cel.common.CelValidationResult;
import dev.cel.common.ast.CelReference;
import dev.cel.common.types.CelType;
import dev.cel.common.types.CelTypeProvider;
import dev.cel.common.types.SimpleType;
import dev.cel.compiler.CelCompiler;
import dev.cel.compiler.CelCompilerBuilder;
import dev.cel.compiler.CelCompilerFactory;
import dev.cel.compiler.CelCompilerLibrary;
import dev.cel.extensions.CelExtensions;
import dev.cel.extensions.CelListsExtensions;
import dev.cel.extensions.CelStringExtensions;
import dev.cel.parser.CelStandardMacro;
import dev.cel.runtime.CelEvaluationException;
import dev.cel.runtime.CelRuntime;
import dev.cel.runtime.CelRuntimeFactory;
import dev.cel.runtime.CelRuntimeLibrary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compiles Common Expression Language (CEL) expressions with the Kubernetes libraries. CEL is loaded at the first use of this class, so
 * clusters without expressions never load it. Thread-safe.
 */
public final class Expressions {
    private static final int MAX_ITERATIONS = 1_000_000;

    private static final CelOptions OPTIONS = CelOptions.current()
            .enableHeterogeneousNumericComparisons(true)
            .enableOptionalSyntax(true)
            .comprehensionMaxIterations(MAX_ITERATIONS)
            .build();

    private static final List<Object> LIBRARIES = List.of(
            CelExtensions.optional(),
            CelExtensions.sets(),
            CelExtensions.comprehensions(),
            CelExtensions.strings(
                    CelStringExtensions.Function.CHAR_AT,
                    CelStringExtensions.Function.LOWER_ASCII,
                    CelStringExtensions.Function.QUOTE,
                    CelStringExtensions.Function.SPLIT,
                    CelStringExtensions.Function.SUBSTRING,
                    CelStringExtensions.Function.TRIM,
                    CelStringExtensions.Function.UPPER_ASCII),
            CelExtensions.lists(
                    CelListsExtensions.Function.SLICE,
                    CelListsExtensions.Function.FLATTEN,
                    CelListsExtensions.Function.DISTINCT,
                    CelListsExtensions.Function.SORT,
                    CelListsExtensions.Function.SORT_BY),
            KubernetesFunctions.all());

    private static final CelRuntime RUNTIME = CelRuntimeFactory.plannerRuntimeBuilder()
            .setOptions(OPTIONS)
            .addLibraries(LIBRARIES.stream().map(CelRuntimeLibrary.class::cast).toList())
            .setStandardFunctions(StandardOverrides.REMAINING)
            .addLibraries(new StandardOverrides(OPTIONS))
            .setValueProvider(Literals::make)
            .build();

    private Expressions() {}

    /** @param result the required result type; {@link ValueType#ANY} for any */
    public static Expression compile(String text, Scope scope, ValueType result) throws CompilationFailed {
        return compile(
                text,
                scope,
                result.celType()::isAssignableFrom,
                "must evaluate to a " + result.celType().name());
    }

    /** Compiles a boolean expression whose result type may be known only at evaluation. */
    static Expression compileTest(String text, Scope scope) throws CompilationFailed {
        return compile(
                text,
                scope,
                type -> type.equals(SimpleType.BOOL) || type.equals(SimpleType.DYN),
                "must evaluate to bool or the unknown type");
    }

    private static Expression compile(String text, Scope scope, Predicate<CelType> isWanted, String otherwise)
            throws CompilationFailed {
        try {
            Map<String, CelType> literals = scope.hasObjects()
                    ? Literals.types(tree(compiler(scope, Map.of()).parse(text)))
                    : Map.of();
            CelAbstractSyntaxTree tree = tree(compiler(scope, literals).compile(text));
            if (!isWanted.test(tree.getResultType())) {
                throw new CompilationFailed(otherwise);
            }
            Set<String> variables = tree.getReferenceMap().values().stream()
                    .map(CelReference::name)
                    .filter(scope.variables()::containsKey)
                    .collect(Collectors.toUnmodifiableSet());
            return new Expression(RUNTIME.createProgram(tree), tree, variables);
        } catch (CelValidationException | CelEvaluationException e) {
            throw new CompilationFailed("compilation failed: " + e.getMessage());
        }
    }

    static List<String> staticErrors(CelAbstractSyntaxTree tree) {
        return StaticChecks.errors(tree, RUNTIME);
    }

    private static CelAbstractSyntaxTree tree(CelValidationResult result)
            throws CompilationFailed, CelValidationException {
        if (result.hasError()) {
            throw new CompilationFailed("compilation failed: "
                    + CelIssue.toDisplayString(result.getErrors(), result.getSource())
                            .strip());
        }
        return result.getAst();
    }

    private static CelCompiler compiler(Scope scope, Map<String, CelType> literals) {
        CelCompilerBuilder builder = CelCompilerFactory.standardCelCompilerBuilder()
                .setOptions(OPTIONS)
                .setStandardMacros(CelStandardMacro.STANDARD_MACROS)
                .setTypeProvider(new Structures(scope, literals))
                .addLibraries(
                        LIBRARIES.stream().map(CelCompilerLibrary.class::cast).toList());
        if (scope.hasBindings()) {
            builder.addLibraries(CelExtensions.bindings());
        }
        scope.variables().forEach((name, type) -> builder.addVar(name, type.celType()));
        return builder.build();
    }

    /** The types with fields: those of variables, and of objects that the expression makes. */
    private static final class Structures implements CelTypeProvider {
        private final ImmutableMap<String, CelType> types;

        Structures(Scope scope, Map<String, CelType> literals) {
            Stream<CelType> ofVariables = scope.variables().values().stream().flatMap(ValueType::structures);
            this.types = Stream.concat(ofVariables, literals.values().stream())
                    .distinct()
                    .collect(ImmutableMap.toImmutableMap(CelType::name, type -> type, (one, other) -> one));
        }

        @Override
        public ImmutableCollection<CelType> types() {
            return types.values();
        }

        @Override
        public Optional<CelType> findType(String name) {
            return Optional.ofNullable(types.get(name));
        }
    }
}
