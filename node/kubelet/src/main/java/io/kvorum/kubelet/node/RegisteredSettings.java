package io.kvorum.kubelet.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reports the taints, labels and provider ID that differ between the flags and the Node, because a node may set some of them only when it
 * registers. An annotation lists the taints and labels that the Node has had from the flags, so that one that a controller has removed is
 * not reported, and one that the flags have lost is. Thread-safe.
 *
 * @param providerId empty if another component sets it
 */
public record RegisteredSettings(Map<String, String> labels, List<KubeletConfig.Taint> taints, String providerId) {
    static final String ANNOTATION = "kvorum.io/applied-flags";

    private static final int MAX_PROBLEMS = 4;
    private static final String LABEL = "--node-label ";
    private static final String TAINT = "--node-taint ";
    private static final String OWN_PROVIDER = "k3s://";

    public static RegisteredSettings of(KubeletConfig.Identity identity) {
        return new RegisteredSettings(identity.labels(), identity.taints(), identity.providerId());
    }

    /** Returns the annotation of a new Node. */
    String annotation() {
        return String.join(",", wanted());
    }

    /** Also updates the annotation. */
    public List<NodeProblem> check(Node node, ObjectApi api) throws IOException {
        JsonNode json = Json.of(node);
        String stored = json.at("/metadata/annotations").path(ANNOTATION).asString("");
        Set<String> wanted = wanted();
        Set<String> present = present(json);
        Set<String> applied = new TreeSet<>(List.of(stored.split(",")));
        wanted.stream().filter(present::contains).forEach(applied::add);
        applied.removeIf(flag -> !wanted.contains(flag) && !present.contains(flag));
        if (!stored.equals(String.join(",", applied))) {
            record(node, String.join(",", applied), api);
        }
        List<String> details = new ArrayList<>();
        wanted.stream()
                .filter(flag -> !applied.contains(flag))
                .forEach(flag -> details.add(flag + " is set, but the registered Node lacks it; add it with kubectl"));
        applied.stream()
                .filter(flag -> !wanted.contains(flag))
                .forEach(
                        flag -> details.add(flag + " is no longer set, but the Node keeps it; remove it with kubectl"));
        String id = json.at("/spec/providerID").asString(providerId);
        if (providerId.isEmpty() ? id.startsWith(OWN_PROVIDER) : !id.equals(providerId)) {
            details.add(
                    "the Node keeps its provider ID %s, despite --disable-cloud-controller or --kubelet-arg provider-id"
                            .formatted(id));
        }
        return details.stream()
                .limit(MAX_PROBLEMS)
                .map(detail -> new NodeProblem(ProblemKind.SETTING_NOT_APPLIED, detail))
                .toList();
    }

    private Set<String> wanted() {
        Set<String> flags = new TreeSet<>();
        labels.forEach((key, value) -> flags.add(LABEL + key + "=" + value));
        taints.forEach(taint -> flags.add(text(taint.key(), taint.value(), taint.effect())));
        return flags;
    }

    private static Set<String> present(JsonNode node) {
        Set<String> flags = new TreeSet<>();
        node.at("/metadata/labels").forEachEntry((key, value) -> flags.add(LABEL + key + "=" + value.asString("")));
        for (JsonNode taint : node.at("/spec/taints")) {
            flags.add(text(
                    taint.path("key").asString(""),
                    taint.path("value").asString(""),
                    taint.path("effect").asString("")));
        }
        return flags;
    }

    private static String text(String key, String value, String effect) {
        return TAINT + key + (value.isEmpty() ? "" : "=" + value) + ":" + effect;
    }

    private static void record(Node node, String applied, ObjectApi api) throws IOException {
        ObjectNode patch = Json.object();
        patch.putObject("metadata").putObject("annotations").put(ANNOTATION, applied);
        try {
            api.mergePatch(Node.class, ObjectKey.of(node), patch.toString());
        } catch (KubernetesClientException e) {
            throw new IOException("failed to annotate the Node", e);
        }
    }
}
