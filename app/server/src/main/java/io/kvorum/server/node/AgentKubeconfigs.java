package io.kvorum.server.node;

import io.kvorum.files.AtomicFile;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Writes the kubeconfigs of an agent's components to K3s's paths, for users and tools that expect them there. */
public final class AgentKubeconfigs {
    private static final Map<String, String> FILES = new TreeMap<>(Map.of(
            "kubelet.kubeconfig", "client-kubelet",
            "kubeproxy.kubeconfig", "client-kube-proxy",
            "k3scontroller.kubeconfig", "client-k3s-controller"));

    private AgentKubeconfigs() {}

    /** @param servers the URL through which this node reaches the servers */
    public static void write(Path agentDirectory, URI servers) {
        FILES.forEach((file, leaf) ->
                AtomicFile.write(agentDirectory.resolve(file), text(agentDirectory, servers, leaf), "rw-------"));
    }

    private static String text(Path directory, URI servers, String leaf) {
        return """
                apiVersion: v1
                clusters:
                - cluster:
                    server: %s
                    certificate-authority: %s
                  name: local
                contexts:
                - context:
                    cluster: local
                    namespace: default
                    user: user
                  name: Default
                current-context: Default
                kind: Config
                preferences: {}
                users:
                - name: user
                  user:
                    client-certificate: %s
                    client-key: %s
                """.formatted(
                        servers,
                        directory.resolve("server-ca.crt"),
                        directory.resolve(leaf + ".crt"),
                        directory.resolve(leaf + ".key"));
    }
}
