package io.kvorum.manifests;

import java.util.Map;

/**
 * The manifests that K3s writes into the folder at each start, for what this server does itself. They bring nothing new to a
 * cluster, such as a second provisioner; what they brought while K3s ran it stays. Pure functions.
 */
final class K3sManifests {
    /** By the end of the path: what K3s's own file says, unlike one that somebody else gave this name. */
    private static final Map<String, String> WORDS = Map.of(
            "/manifests/coredns.yaml", "coredns-coredns",
            "/manifests/local-storage.yaml", "rancher/local-path-provisioner",
            "/manifests/traefik.yaml", "/static/charts/traefik",
            "/manifests/metrics-server/aggregated-metrics-reader.yaml", "metrics",
            "/manifests/metrics-server/auth-delegator.yaml", "metrics",
            "/manifests/metrics-server/auth-reader.yaml", "metrics",
            "/manifests/metrics-server/metrics-apiservice.yaml", "metrics",
            "/manifests/metrics-server/metrics-server-deployment.yaml", "metrics",
            "/manifests/metrics-server/metrics-server-service.yaml", "metrics",
            "/manifests/metrics-server/resource-reader.yaml", "metrics");

    private K3sManifests() {}

    static boolean contain(ManifestFile file) {
        return WORDS.entrySet().stream()
                .anyMatch(each -> file.path().toString().endsWith(each.getKey())
                        && file.text().contains(each.getValue()));
    }

    /** Whether K3s applied it, and nobody has changed the file since. */
    static boolean broughtBy(Addon addon) {
        return addon.fileChanged() == null && WORDS.keySet().stream().anyMatch(addon.source()::endsWith);
    }
}
