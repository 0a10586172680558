package io.kvorum.apiserver.admission.identity;

import io.kvorum.apimachinery.tree.Tree;
import java.util.List;
import tools.jackson.databind.JsonNode;

/** The labels that a node may set on itself: under Kubernetes' own prefixes, only those that a kubelet sets. Stateless. */
public final class NodeLabels {
    private static final List<String> OWN = List.of(
            "kubernetes.io/hostname",
            "kubernetes.io/arch",
            "kubernetes.io/os",
            "beta.kubernetes.io/arch",
            "beta.kubernetes.io/os",
            "beta.kubernetes.io/instance-type",
            "node.kubernetes.io/instance-type",
            "failure-domain.beta.kubernetes.io/region",
            "failure-domain.beta.kubernetes.io/zone",
            "topology.kubernetes.io/region",
            "topology.kubernetes.io/zone",
            "node.k8s.io/instance-type");

    private static final List<String> OWN_PREFIXES = List.of("kubelet.kubernetes.io/", "node.kubernetes.io/");

    private NodeLabels() {}

    /** @param key the label key */
    public static boolean mayBeSetByNode(String key) {
        int slash = key.indexOf('/');
        String domain = slash < 0 ? "" : key.substring(0, slash);
        boolean isKubernetes = domain.equals("kubernetes.io")
                || domain.endsWith(".kubernetes.io")
                || domain.equals("k8s.io")
                || domain.endsWith(".k8s.io");
        return !isKubernetes || OWN.contains(key) || OWN_PREFIXES.stream().anyMatch(key::startsWith);
    }

    public static boolean isServer(JsonNode node) {
        return Tree.has(node, "metadata", "labels", "node-role.kubernetes.io/control-plane")
                || Tree.has(node, "metadata", "labels", "node-role.kubernetes.io/etcd");
    }

    /** Returns true for a server, and for an agent that an administrator trusts with cluster-wide credentials. */
    static boolean isTrusted(JsonNode node) {
        return isServer(node)
                || Tree.text(node, "metadata", "labels", "node-restriction.kubernetes.io/trusted")
                        .equals("true");
    }
}
