package io.kvorum.status.doctor.check;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.kvorum.client.Json;
import io.kvorum.client.objects.TrustedPlacement;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.PlacementFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Finds packaged pods with cluster-wide permissions that can run on untrusted agents. Single-use. */
final class PlacementCheck {
    private static final String RISK =
            "A node has the permissions of its pods, so a stolen agent can read all Secrets. ";
    private static final String FORWARDING =
            " Nodes without a Traefik pod forward connections, and Traefik then sees the node's address instead of the client's.";

    private final String self;
    private final ResultBuilder result;
    private final List<Node> untrusted;
    private final TrustedPlacement placement;

    private PlacementCheck(String self, ResultBuilder result, JsonNode system, JsonNode nodeList) {
        this.self = self;
        this.result = result;
        List<Node> nodes = nodeList.path("items")
                .valueStream()
                .map(node -> Json.read(node.toString(), Node.class))
                .toList();
        this.untrusted =
                nodes.stream().filter(node -> !TrustedPlacement.isTrusted(node)).toList();
        this.placement = TrustedPlacement.of(
                Json.read(system.toString(), Namespace.class), nodes, new TrustedPlacement.Leader(self, false));
    }

    static CheckResult judge(String self, Fact<PlacementFacts> fact, Fact<JsonNode> nodeList) {
        var result = new ResultBuilder("placement");
        result.require("packaged workloads", fact)
                .ifPresent(facts -> result.require("nodes", nodeList)
                        .ifPresent(nodes -> new PlacementCheck(self, result, facts.system(), nodes).check(facts)));
        return result.build("packaged pods with cluster-wide permissions run only on trusted nodes");
    }

    private void check(PlacementFacts facts) {
        List<String> packaged = new ArrayList<>();
        for (JsonNode workload : facts.workloads()) {
            PodSpec pod = Json.read(workload.at("/spec/template/spec").toString(), PodSpec.class);
            if (untrusted.stream().noneMatch(node -> TrustedPlacement.selects(pod, node))) {
                continue;
            }
            if (workload.at("/metadata/labels")
                    .path("app.kubernetes.io/managed-by")
                    .asString("")
                    .equals("kvorum")) {
                packaged.add("Traefik");
            } else {
                reportUnmanaged(workload);
            }
        }
        if (facts.servesHelmCharts() && !untrusted.isEmpty() && !placement.restricts(List.of())) {
            packaged.add("Helm Jobs");
        }
        if (!packaged.isEmpty()) {
            reportPackaged(String.join(" and ", packaged));
        }
        facts.plans().stream()
                .filter(plan -> !untrusted.isEmpty() && !requiresTrust(plan.at("/spec/nodeSelector")))
                .forEach(this::reportPlan);
    }

    /** Returns true if the selector needs a label that no agent can set. A Plan without a selector selects no node. */
    private static boolean requiresTrust(JsonNode selector) {
        return !selector.isObject()
                || Stream.concat(
                                selector.path("matchLabels").propertyNames().stream(),
                                selector.path("matchExpressions")
                                        .valueStream()
                                        .filter(term -> List.of("In", "Exists")
                                                .contains(term.path("operator").asString("")))
                                        .map(term -> term.path("key").asString("")))
                        .anyMatch(key -> key.startsWith("node-role.kubernetes.io/")
                                || key.startsWith("node-restriction.kubernetes.io/"));
    }

    private void reportPlan(JsonNode plan) {
        String name = plan.at("/metadata/name").asString("");
        report(
                "the Plan " + name,
                "Apply examples/agent-upgrade-account.yaml before the command. Containers keep running during an upgrade, so no drain is needed.",
                "kubectl patch -n %s plans.upgrade.cattle.io %s --type merge -p %s"
                        .formatted(
                                FixCommands.quote(plan.at("/metadata/namespace").asString("")),
                                FixCommands.quote(name),
                                FixCommands.quote(
                                        "{\"spec\":{\"serviceAccountName\":\"agent-upgrade\",\"cordon\":false,\"drain\":null}}")));
    }

    private void reportPackaged(String subject) {
        // The command names no agent, because only the administrator knows which hosts are secure.
        String label = "kubectl label node NODE %s=true".formatted(TrustedPlacement.LABEL);
        if (!placement.isEnabled()) {
            report(
                    subject,
                    "An upgraded cluster keeps its placement until you restrict it." + FORWARDING,
                    "kubectl annotate namespace kube-system %s=true --overwrite"
                            .formatted(TrustedPlacement.ANNOTATION));
        } else if (!placement.hasNodeFor(List.of())) {
            report(
                    subject,
                    "No server can run these pods, because of taints or --disable-agent. Label the agents that are physically secure."
                            + FORWARDING,
                    label);
        } else {
            report(
                    subject,
                    "The nodeSelector or affinity in its HelmChartConfig selects them. Remove that value, or label the selected agents if they are physically secure.",
                    label);
        }
    }

    private void reportUnmanaged(JsonNode workload) {
        String name = workload.path("kind").asString("").toLowerCase(Locale.ROOT) + "/"
                + workload.at("/metadata/name").asString("");
        ObjectNode patch = Json.object();
        ObjectNode pod = patch.withObject("/spec/template/spec");
        workload.at("/spec/template/spec/tolerations").forEach(pod.putArray("tolerations")::add);
        TrustedPlacement.restrict(pod);
        report(
                name,
                "K3s or a user installed it, so Kvorum does not move it. The command requires a server that runs pods, or a node with the label %s=true."
                        .formatted(TrustedPlacement.LABEL),
                "kubectl patch -n kube-system %s -p %s".formatted(name, FixCommands.quote(patch.toString())));
    }

    private void report(String subject, String explanation, String command) {
        result.add(new Finding(
                Finding.Severity.WARNING, subject + " can run on untrusted agents", RISK + explanation, self, command));
    }
}
