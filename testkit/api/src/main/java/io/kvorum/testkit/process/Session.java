package io.kvorum.testkit.process;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** The connection to one cluster or one of its namespaces. Thread-safe. */
public record Session(ClusterRuntime runtime, String token, String namespace, String url, String caPem) {
    public static Session start(ClusterRuntime runtime, int nodes, String snapshot) {
        return withoutCluster(runtime).open("start", nodes, snapshot);
    }

    public static Session withoutCluster(ClusterRuntime runtime) {
        return new Session(runtime, "", "", "", "");
    }

    public Session newNamespace() {
        return open("new-namespace");
    }

    private Session open(String command, Object... arguments) {
        return of(runtime, call(command, arguments));
    }

    /** The inverse of {@link #strings}. */
    public static Session of(ClusterRuntime runtime, List<String> strings) {
        return new Session(runtime, strings.get(0), strings.get(1), strings.get(2), strings.get(3));
    }

    public List<String> strings() {
        return List.of(token, namespace, url, caPem);
    }

    /** Returns the credentials of the cluster's default clients. They run no commands. */
    public Session ofDefaultClients() {
        return new Session(runtime, call("default-token").get(0), "default", url, caPem);
    }

    /** Removes the namespace or stops the cluster, and warns of the faults that had no effect. */
    public void close(String owner) {
        for (String fault : call("close")) {
            System.err.printf("WARNING: kvorum-testkit: the fault %s of %s never matched a request%n", fault, owner);
        }
    }

    /** Runs a command of {@code io.kvorum.testcluster.Commands}, and returns its results or throws its failure. */
    public List<String> call(String command, Object... arguments) {
        List<String> request = new ArrayList<>(List.of(command, token));
        Stream.of(arguments).map(Object::toString).forEach(request::add);
        List<String> response = runtime.call(request);
        return switch (response.get(0)) {
            case "ok" -> response.subList(1, response.size());
            case "assertion" -> throw new AssertionError(response.get(1));
            case "argument" -> throw new IllegalArgumentException(response.get(1));
            default -> throw new IllegalStateException(response.get(1));
        };
    }

    /** Returns the CA certificate as a kubeconfig or a webhook configuration contains it. */
    public String caBundle() {
        return Base64.getEncoder().encodeToString(caPem.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public String toString() {
        return url + " (namespace " + namespace + ")";
    }
}
