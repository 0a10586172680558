package io.kvorum.testkit.run;

import io.kvorum.testkit.process.ClusterRuntime;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The state that all tests of this JVM share. Quarkus loads a test class with its own copy of this library, so the methods use only JDK
 * types, and such a copy forwards to the one that JUnit has loaded. Thread-safe.
 */
public interface TestRun extends ClusterRuntime {
    static TestRun current() {
        Class<?> original = original();
        if (original == TestRun.class) {
            return LocalTestRun.INSTANCE;
        }
        return (TestRun) Proxy.newProxyInstance(
                TestRun.class.getClassLoader(), new Class<?>[] {TestRun.class}, (proxy, method, arguments) -> {
                    Object run = original.getMethod("current").invoke(null);
                    try {
                        return (method.getDeclaringClass() == Object.class
                                        ? method
                                        : original.getMethod(method.getName(), method.getParameterTypes()))
                                .invoke(run, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                });
    }

    private static Class<?> original() {
        try {
            return Class.forName(
                    TestRun.class.getName(),
                    false,
                    Class.forName("org.junit.jupiter.api.Test").getClassLoader());
        } catch (ClassNotFoundException e) {
            return TestRun.class;
        }
    }

    /** Keeps the shared clusters running until the returned action runs. */
    Runnable open();

    /**
     * Keeps default clients from the user's cluster until the returned action runs. A class can be entered more than once; leaving it the
     * last time stops its own cluster.
     *
     * @param id JUnit's unique ID of a class with {@code KvorumTest}
     */
    Runnable enter(String id);

    /** Returns the session of an entered class's cluster, which becomes the default. It starts the cluster if necessary. */
    List<String> clusterOf(String id, Class<?> testClass);

    /** Returns the session of a new cluster for one test. */
    List<String> newCluster(Class<?> testClass);

    /** Makes a kubeconfig the default until the returned action runs. */
    Runnable useAsDefault(String server, Path kubeconfig, String yaml);

    /** Returns the URL that a new default client would use; empty if that is the user's own. */
    Optional<String> defaultServer();

    /** Returns true while a class with {@code KvorumTest} runs, unless the checks are off. */
    boolean guardsConnections();

    /** Returns true if this library has started the server. */
    boolean isTestServer(String url);

    /** Returns true if default clients have ever been given this server. */
    boolean wasDefaultServer(String url);
}
