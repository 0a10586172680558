package io.kvorum.testkit;

import io.kvorum.testkit.process.Session;
import io.kvorum.testkit.run.Applications;
import io.kvorum.testkit.run.KubeconfigFile;
import io.kvorum.testkit.run.TestRun;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.platform.commons.support.AnnotationSupport;

/** Gives each test and class its cluster or namespace. All state is in JUnit's stores, which close it. Thread-safe. */
final class ContextClusters {
    private static final ExtensionContext.Namespace STORE = ExtensionContext.Namespace.create(ContextClusters.class);

    private ContextClusters() {}

    /** Points default clients at the context's cluster. With {@code PER_TEST}, they are rejected outside a test. */
    static void open(ExtensionContext context) {
        if (hasCluster(context)) {
            injections(context);
        } else {
            enter(annotated(context));
        }
    }

    static boolean hasCluster(ExtensionContext context) {
        return lifetime(context) != KvorumTest.Cluster.PER_TEST
                || context.getTestMethod().isPresent();
    }

    static Injections injections(ExtensionContext context) {
        return stored(context, Injections.class, () -> newInjections(context));
    }

    /** Returns further objects for the context's namespace, which no parameter or static field receives. */
    static Injections separateInjections(ExtensionContext context) {
        Session session = injections(context).kvorum().session();
        return stored(context, "separate", () -> new Injections(kvorum(session, context), () -> {}));
    }

    /** Returns the URLs of the clusters of this context and of the enclosing ones. */
    static List<String> servers(ExtensionContext context) {
        return ancestry(context)
                .flatMap(each -> Stream.ofNullable(
                        each.getStore(STORE).get(List.of(each.getUniqueId(), Injections.class), Held.class)))
                .map(held -> ((Injections) held.value()).kvorum().session().url())
                .toList();
    }

    private static Injections newInjections(ExtensionContext context) {
        if (!hasCluster(context)) {
            throw new ExtensionConfigurationException(
                    "with @KvorumTest(cluster = PER_TEST) there is no cluster outside a test; inject it into a test method, a @BeforeEach method or an instance field");
        }
        Injections created;
        if (lifetime(context) == KvorumTest.Cluster.PER_TEST) {
            created = withOwnCluster(context);
        } else if (annotated(context).equals(context)) {
            created = ofClass(context);
        } else {
            Session session = injections(context.getParent().orElseThrow())
                    .kvorum()
                    .session()
                    .newNamespace();
            created = new Injections(kvorum(session, context), () -> session.close(name(context)));
        }
        if (runsAlone(context)) {
            created.kvorum().session().call("run-alone");
        }
        return created;
    }

    private static Injections withOwnCluster(ExtensionContext context) {
        TestRun run = TestRun.current();
        Session cluster = Session.of(run, run.newCluster(annotated(context).getRequiredTestClass()));
        var file = new KubeconfigFile(cluster.ofDefaultClients());
        Runnable endDefault = run.useAsDefault(cluster.url(), file.path(), file.yaml());
        return new Injections(new Kvorum(cluster, false, null, file), () -> {
            endDefault.run();
            cluster.close(name(context));
        });
    }

    private static Injections ofClass(ExtensionContext context) {
        enter(context);
        TestRun run = TestRun.current();
        Session cluster = Session.of(run, run.clusterOf(context.getUniqueId(), context.getRequiredTestClass()));
        if (lifetime(context) == KvorumTest.Cluster.PER_CLASS) {
            return new Injections(kvorum(cluster, context), () -> {});
        }
        Session session = cluster.newNamespace();
        return new Injections(kvorum(session, context), () -> {
            // An application outlives the class, and may rely on its objects.
            if (!Applications.isApplicationTest(context.getRequiredTestClass())) {
                session.call("clean-default-namespace");
            }
            session.close(name(context));
        });
    }

    private static void enter(ExtensionContext context) {
        stored(context.getRoot(), "run", () -> (AutoCloseable) TestRun.current().open()::run);
        stored(context, "entered", () -> (AutoCloseable) TestRun.current().enter(context.getUniqueId())::run);
    }

    private static Kvorum kvorum(Session session, ExtensionContext context) {
        return new Kvorum(session, lifetime(context) == KvorumTest.Cluster.SHARED, null);
    }

    private static String name(ExtensionContext context) {
        return context.getRequiredTestClass().getName()
                + context.getTestMethod().map(method -> "." + method.getName()).orElse("");
    }

    /** Returns false if JUnit may run other tests on the context's cluster at the same time. */
    private static boolean runsAlone(ExtensionContext context) {
        Stream<ExtensionContext> onCluster = switch (lifetime(context)) {
            case SHARED -> ancestry(context).filter(each -> each.getParent().isPresent());
            case PER_CLASS -> ancestry(context).takeWhile(each -> !each.equals(annotated(context)));
            case PER_TEST -> Stream.empty();
        };
        return !context.getConfigurationParameter("junit.jupiter.execution.parallel.enabled")
                        .map(Boolean::parseBoolean)
                        .orElse(false)
                || onCluster.noneMatch(each -> each.getExecutionMode() == ExecutionMode.CONCURRENT);
    }

    private static KvorumTest.Cluster lifetime(ExtensionContext context) {
        return annotation(annotated(context)).orElseThrow().cluster();
    }

    /** Returns the context of the test's class or, for a nested class without the annotation, of the nearest enclosing class. */
    private static ExtensionContext annotated(ExtensionContext context) {
        return ancestry(context)
                .filter(each -> annotation(each).isPresent())
                .findFirst()
                .orElseThrow();
    }

    private static Optional<KvorumTest> annotation(ExtensionContext context) {
        return AnnotationSupport.findAnnotation(context.getElement(), KvorumTest.class);
    }

    private static Stream<ExtensionContext> ancestry(ExtensionContext context) {
        return Stream.concat(Stream.of(context), context.getParent().stream().flatMap(ContextClusters::ancestry));
    }

    /** Returns the value of exactly this context, not of a parent. JUnit closes the values of a context in reverse order. */
    @SuppressWarnings({"deprecation", "unchecked"}) // JUnit 5 lacks the replacement; each key has one type
    static <T extends AutoCloseable> T stored(ExtensionContext context, Object key, Supplier<T> creation) {
        Object held = context.getStore(STORE)
                .getOrComputeIfAbsent(List.of(context.getUniqueId(), key), unused -> new Held(creation.get()));
        return (T) ((Held) Objects.requireNonNull(held)).value();
    }

    /** JUnit closes a {@code CloseableResource} up to version 5.12, and an {@code AutoCloseable} in later ones. */
    @SuppressWarnings({"deprecation", "try"})
    private record Held(AutoCloseable value) implements AutoCloseable, ExtensionContext.Store.CloseableResource {
        @Override
        public void close() throws Exception {
            value.close();
        }
    }
}
