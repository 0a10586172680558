package io.kvorum.client.objects;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Decides whether packaged pods with cluster-wide permissions are restricted to trusted nodes, because a node can request the tokens of
 * its pods. The decision uses nothing that an untrusted node can write.
 *
 * @param isEnabled false in a cluster that was created without {@link #ANNOTATION}, as by K3s, until an administrator sets it
 * @param isServerPending true while a server that runs a kubelet has no Node with the control plane label
 * @param trusted the servers, and the nodes with {@link #LABEL}
 */
public record TrustedPlacement(boolean isEnabled, boolean isServerPending, List<Node> trusted) {
    public static final String LABEL = "node-restriction.kubernetes.io/trusted";
    /** An annotation of {@link #NAMESPACE}. */
    public static final String ANNOTATION = "kvorum.io/trusted-placement";

    public static final ObjectKey NAMESPACE = ObjectKey.ofCluster("kube-system");

    private static final String SERVER = "node-role.kubernetes.io/control-plane";
    private static final List<String> SERVER_TAINTS =
            List.of(SERVER, "node-role.kubernetes.io/master", "node-role.kubernetes.io/etcd", "CriticalAddonsOnly");

    /** The server on which the controllers run. */
    public record Leader(String name, boolean runsKubelet) {}

    public TrustedPlacement {
        trusted = List.copyOf(trusted);
    }

    public static TrustedPlacement of(Namespace system, List<Node> nodes, Leader leader) {
        List<Node> trusted = nodes.stream().filter(TrustedPlacement::isTrusted).toList();
        boolean isRegistered = trusted.stream()
                .anyMatch(node -> leader.name().equals(node.getMetadata().getName()));
        boolean isEnabled = "true".equals(system.getMetadata().getAnnotations().get(ANNOTATION));
        return new TrustedPlacement(isEnabled, leader.runsKubelet() && !isRegistered, trusted);
    }

    public static boolean isTrusted(Node node) {
        return isTrusted(node.getMetadata().getLabels());
    }

    public static boolean isTrusted(Map<String, String> nodeLabels) {
        return "true".equals(nodeLabels.get(SERVER)) || "true".equals(nodeLabels.get(LABEL));
    }

    private static boolean hasLabel(Node node, String label) {
        return "true".equals(node.getMetadata().getLabels().get(label));
    }

    /** Returns true if a pod with these tolerations must run on a trusted node. */
    public boolean restricts(List<Toleration> tolerations) {
        return isEnabled && hasNodeFor(tolerations);
    }

    /** Returns false if administrators have labelled no node, and have tainted each server or disabled its kubelet. */
    public boolean hasNodeFor(List<Toleration> tolerations) {
        return isServerPending
                || trusted.stream()
                        .anyMatch(node -> hasLabel(node, LABEL)
                                || node.getSpec().getTaints().stream()
                                        .noneMatch(taint -> excludes(taint, tolerations)));
    }

    private static boolean excludes(Taint taint, List<Toleration> tolerations) {
        String key = taint.getKey();
        // controllers, CNI plugins and CSI drivers set these while a node is starting, cordoned or unhealthy
        boolean isTemporary = key.startsWith("node.kubernetes.io/")
                || key.startsWith("node.cloudprovider.kubernetes.io/")
                || key.endsWith("not-ready");
        return !isTemporary
                && !SERVER_TAINTS.contains(key)
                && !"PreferNoSchedule".equals(taint.getEffect())
                && !Tolerations.tolerate(tolerations, taint);
    }

    /** Requires a trusted node, and tolerates the usual taints of servers. */
    public static void restrict(ObjectNode podSpec) {
        ArrayNode terms = podSpec.withArray(
                "/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms");
        for (String label : List.of(SERVER, LABEL)) {
            terms.addObject()
                    .putArray("matchExpressions")
                    .addObject()
                    .put("key", label)
                    .put("operator", "In")
                    .putArray("values")
                    .add("true");
        }
        ArrayNode tolerations = podSpec.withArray("/tolerations");
        for (String key : SERVER_TAINTS) {
            ObjectNode toleration = Json.object().put("key", key).put("operator", "Exists");
            if (tolerations.valueStream().noneMatch(toleration::equals)) {
                tolerations.add(toleration);
            }
        }
    }

    /** Returns true if the pod's required node affinity names {@link #LABEL}. */
    public static boolean isRestricted(PodSpec pod) {
        return requiredAffinity(pod).stream()
                .flatMap(selector -> selector.getNodeSelectorTerms().stream())
                .flatMap(term -> term.getMatchExpressions().stream())
                .anyMatch(requirement -> LABEL.equals(requirement.getKey()));
    }

    /** Returns true if the pod's node selector and required node affinity match the node. */
    public static boolean selects(PodSpec pod, Node node) {
        return LabelSelectors.matches(pod.getNodeSelector(), node.getMetadata().getLabels())
                && requiredAffinity(pod)
                        .map(selector -> NodeSelectors.matches(selector, node))
                        .orElse(true);
    }

    private static Optional<NodeSelector> requiredAffinity(PodSpec pod) {
        return Optional.ofNullable(pod.getAffinity())
                .map(Affinity::getNodeAffinity)
                .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution);
    }
}
