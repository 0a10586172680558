package io.kvorum.testkit;

import io.kvorum.testkit.run.Applications;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Opens the clusters and namespaces of a {@link KvorumTest}, and injects its fields and parameters. Stateless. */
final class KvorumExtension
        implements BeforeAllCallback,
                TestInstancePreConstructCallback,
                BeforeEachCallback,
                AfterTestExecutionCallback,
                ParameterResolver {
    private static final ExtensionContext.Namespace CLASS_VALUES =
            ExtensionContext.Namespace.create(KvorumExtension.class);

    /** From JUnit 5.12 on, this gives constructors and field initializers the namespace and cluster of their test. */
    @Override
    public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
        return ExtensionContextScope.TEST_METHOD;
    }

    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
        ContextClusters.open(context);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        ContextClusters.open(context);
        injectFields(context.getRequiredTestClass(), null, context, () -> ContextClusters.injections(context));
        if (ContextClusters.hasCluster(context)) {
            // There is an instance only with @TestInstance(PER_CLASS).
            context.getTestInstance()
                    .map(Applications::actualInstance)
                    .ifPresent(instance -> injectFields(
                            instance.getClass(), instance, context, () -> ContextClusters.separateInjections(context)));
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        Injections injections = ContextClusters.injections(context);
        context.getRequiredTestInstances().getAllInstances().stream()
                .map(Applications::actualInstance)
                .forEach(instance -> injectFields(instance.getClass(), instance, context, () -> injections));
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        ContextClusters.injections(context).kvorum().session().call("end-test");
    }

    /** A parameter with an annotation such as {@code Autowired} or {@code Mock} is left to that annotation's extension. */
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        boolean isKubeconfig = parameter.isAnnotated(Kubeconfig.class);
        boolean isClaimed = Stream.concat(
                        Stream.of(parameter.getParameter().getAnnotations()),
                        parameter.getDeclaringExecutable() instanceof Constructor<?> constructor
                                ? Stream.of(constructor.getAnnotations())
                                : Stream.empty())
                .anyMatch(each -> !each.annotationType().getSimpleName().matches("(?i).*null.*"));
        return (isKubeconfig || !isClaimed)
                && Injections.isSupported(parameter.getParameter().getType(), isKubeconfig);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return ContextClusters.injections(context).get(parameter.getParameter().getType());
    }

    /**
     * Sets the fields that are null or hold their class's value, until the context ends.
     *
     * @param instance null for the static fields
     */
    @SuppressWarnings("ReferenceEquality") // an equal value that the test has assigned must stay
    private static void injectFields(
            Class<?> type, @Nullable Object instance, ExtensionContext context, Supplier<Injections> injections) {
        ExtensionContext.Store classValues = context.getStore(CLASS_VALUES);
        for (Field field : ReflectionSupport.findFields(
                type, each -> isInjectable(each, instance == null), HierarchyTraversalMode.TOP_DOWN)) {
            try {
                field.setAccessible(true);
                Object before = field.get(instance);
                if (before == null
                        || (classValues.get(field) instanceof Optional<?> ofClass && ofClass.orElseThrow() == before)) {
                    Object value = injections.get().get(field.getType());
                    field.set(instance, value);
                    if (instance != null && context.getTestMethod().isEmpty()) {
                        classValues.put(field, Optional.of(value)); // wrapped, so that the store does not close it
                    }
                    ContextClusters.stored(context, field, () -> (AutoCloseable) () -> field.set(instance, before));
                }
            } catch (IllegalAccessException e) {
                throw new ExtensionConfigurationException("failed to set the field " + field, e);
            }
        }
    }

    /** A field with another annotation, such as that of a mocking library, is left to that annotation's extension. */
    private static boolean isInjectable(Field field, boolean isStatic) {
        boolean isKubeconfig = field.isAnnotationPresent(Kubeconfig.class);
        return Modifier.isStatic(field.getModifiers()) == isStatic
                && !Modifier.isFinal(field.getModifiers())
                && (isKubeconfig || field.getAnnotations().length == 0)
                && Injections.isSupported(field.getType(), isKubeconfig);
    }
}
