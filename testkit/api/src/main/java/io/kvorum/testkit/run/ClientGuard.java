package io.kvorum.testkit.run;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/** Fails a test whose clients would use a cluster of the user. Each check throws an {@link ExtensionConfigurationException}. Thread-safe. */
public final class ClientGuard {
    static final String OPT_OUT = " If this is intended, set -Dkvorum.isolation=unchecked.";

    private final TestRun run;

    public ClientGuard(TestRun run) {
        this.run = run;
    }

    /** Explains why default clients would be rejected. */
    public void checkEnvironment() {
        if (Environment.setting("kubernetes.master").isPresent()) {
            throw new ExtensionConfigurationException(
                    "KUBERNETES_MASTER or -Dkubernetes.master is set, so default clients would not use the test cluster. Unset it, for example with Surefire's excludedEnvironmentVariables."
                            + OPT_OUT);
        }
    }

    /**
     * Checks the clients in the selected fields.
     *
     * @param owner an instance, or a class for its static fields
     */
    public void checkFields(Object owner, Predicate<Field> isSelected) {
        values(owner, isSelected).forEach((field, value) -> check(name(field), value));
    }

    void check(String name, Object client) {
        ClientServers.of(client).filter(server -> !run.isTestServer(server)).ifPresent(server -> {
            throw new ExtensionConfigurationException(
                    "%s has a client for %s, which is not a test cluster. Inject a client, or create it with fabric8's default configuration.%s"
                            .formatted(name, server.replaceFirst("//[^/]*@", "//"), OPT_OUT));
        });
    }

    /** Checks that the default clients of extensions and applications use one of the test's own servers. */
    public void checkCluster(Object owner, List<String> servers) {
        values(owner, field -> field.getAnnotations().length > 0)
                .forEach((field, value) -> checkCluster(name(field), value, servers));
    }

    void checkCluster(String name, Object client, List<String> servers) {
        if (ClientServers.of(client)
                .filter(server -> run.wasDefaultServer(server) && !servers.contains(server))
                .isPresent()) {
            throw new ExtensionConfigurationException(
                    name
                            + " has a client that was created for another test cluster, or before this one started. Classes that share an application or run in parallel need the same @KvorumTest with cluster = SHARED. With PER_TEST, create the client or extension for each test, in an instance field; an application needs SHARED or PER_CLASS.");
        }
    }

    private static String name(Field field) {
        return "the field " + field.getDeclaringClass().getSimpleName() + "." + field.getName();
    }

    private static Map<Field, Object> values(Object owner, Predicate<Field> isSelected) {
        Map<Field, Object> values = new LinkedHashMap<>();
        boolean isStatic = owner instanceof Class;
        for (Field field : ReflectionSupport.findFields(
                isStatic ? (Class<?>) owner : owner.getClass(), isSelected, HierarchyTraversalMode.TOP_DOWN)) {
            if (Modifier.isStatic(field.getModifiers()) == isStatic && !isMock(field)) {
                ReflectionSupport.tryToReadFieldValue(field, isStatic ? null : owner)
                        .toOptional()
                        .ifPresent(value -> values.put(field, value));
            }
        }
        return values;
    }

    /** A mock would record the question for its server as an interaction. */
    private static boolean isMock(Field field) {
        return Stream.of(field.getAnnotations())
                .anyMatch(each -> each.annotationType().getSimpleName().matches("(Inject)?Mock(Bean|itoBean|K)?"));
    }
}
