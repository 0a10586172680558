package io.kvorum.testkit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/**
 * Creates and closes the objects that one test or class receives. It compares types by name, because each client library may be missing
 * from the class path. Thread-safe.
 */
final class Injections implements AutoCloseable {
    private static final List<String> FABRIC8 = List.of(
            "io.fabric8.kubernetes.client.KubernetesClient", "io.fabric8.kubernetes.client.NamespacedKubernetesClient");
    private static final String OFFICIAL = "io.kubernetes.client.openapi.ApiClient";

    private final Kvorum kvorum;
    private final Runnable release;
    private final Map<Class<?>, Object> clients = new HashMap<>();
    private final List<Runnable> closers = new ArrayList<>();

    /** @param release runs after the clients are closed */
    Injections(Kvorum kvorum, Runnable release) {
        this.kvorum = kvorum;
        this.release = release;
    }

    static boolean isSupported(Class<?> type, boolean isKubeconfig) {
        if (isKubeconfig && type != Path.class && type != String.class) {
            throw new ExtensionConfigurationException(
                    "@Kubeconfig needs the type Path or String, not " + type.getName());
        }
        return isKubeconfig
                || type == Kvorum.class
                || FABRIC8.contains(type.getName())
                || type.getName().equals(OFFICIAL);
    }

    Kvorum kvorum() {
        return kvorum;
    }

    synchronized Object get(Class<?> type) {
        if (type == Kvorum.class) {
            return kvorum;
        }
        if (type == Path.class) {
            return kvorum.kubeconfig();
        }
        if (type == String.class) {
            return kvorum.kubeconfigYaml();
        }
        return clients.computeIfAbsent(
                type,
                wanted -> wanted.getName().equals(OFFICIAL)
                        ? OfficialClients.create(kvorum, closers)
                        : Fabric8Clients.create(kvorum, closers));
    }

    @Override
    public synchronized void close() {
        try {
            closers.forEach(Runnable::run);
        } finally {
            release.run();
            kvorum.deleteFiles();
        }
    }
}
