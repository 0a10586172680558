package io.kvorum.manifests;

import java.util.Map;

/**
 * Recognizes the manifests that K3s writes for components that are built into this server. They are not applied, so no second
 * provisioner appears, but objects that K3s created from them remain. Stateless.
 */
final class K3sManifests {
    /** Text that distinguishes K3s's file from a user's file with the same name, keyed by path suffix. */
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

    /** Returns true if K3s applied the file and it has not changed since. */
    static boolean broughtBy(Addon addon) {
        return addon.fileChanged() == null && WORDS.keySet().stream().anyMatch(addon.source()::endsWith);
    }
}
