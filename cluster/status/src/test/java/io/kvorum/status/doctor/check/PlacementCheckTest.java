package io.kvorum.status.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.client.Json;
import io.kvorum.status.doctor.facts.Fact;
import io.kvorum.status.doctor.facts.PlacementFacts;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class PlacementCheckTest {
    private static final String SERVER =
            "{metadata: {name: h1, labels: {node-role.kubernetes.io/control-plane: 'true'}}, spec: {}}";
    private static final String AGENT = "{metadata: {name: h2, labels: {edge: 'true'}}, spec: {}}";

    private static JsonNode yaml(String text) {
        return Json.of(Json.read(text, Map.class));
    }

    private static List<Finding> findings(boolean isEnabled, String manager, String selected, String... nodes) {
        JsonNode traefik = yaml("""
                kind: Deployment
                metadata: {name: traefik, labels: {app.kubernetes.io/managed-by: %s}}
                spec: {template: {spec: {nodeSelector: {%s}}}}
                """.formatted(manager, selected));
        JsonNode system = yaml("metadata: {annotations: {kvorum.io/trusted-placement: '%s'}}".formatted(isEnabled));
        return PlacementCheck.judge(
                        "h1",
                        Fact.of(new PlacementFacts(system, List.of(traefik), true, List.of())),
                        Fact.of(yaml("items: " + List.of(nodes))))
                .findings();
    }

    @Test
    void anUpgradedClusterWithAgentsGetsTheCommandThatRestrictsIt() {
        assertThat(findings(false, "kvorum", "", SERVER)).isEmpty();
        assertThat(findings(false, "kvorum", "", SERVER, AGENT))
                .map(Finding::command)
                .containsExactly("kubectl annotate namespace kube-system kvorum.io/trusted-placement=true --overwrite");
    }

    @Test
    void theFallbackToAgentsIsReported() {
        assertThat(findings(true, "kvorum", "", AGENT))
                .singleElement()
                .asString()
                .contains("Traefik and Helm Jobs", "No server can run", "kubectl label node");
    }

    @Test
    void aNodeSelectorIsReportedIfItSelectsAnAgent() {
        assertThat(findings(true, "kvorum", "other: 'true'", SERVER, AGENT)).isEmpty();
        assertThat(findings(true, "kvorum", "edge: 'true'", SERVER, AGENT))
                .singleElement()
                .asString()
                .contains("nodeSelector");
    }

    @Test
    void aTraefikFromK3sGetsAPatch() {
        assertThat(findings(true, "Helm", "", SERVER, AGENT))
                .singleElement()
                .asString()
                .contains("kubectl patch -n kube-system deployment/traefik", "nodeAffinity");
    }

    @Test
    void aPrivilegedPlanIsReportedUnlessItNeedsALabelThatAgentsCannotSet() {
        String plan =
                "metadata: {name: %1$s, namespace: up}\nspec: {nodeSelector: {matchExpressions: [{key: node-role.kubernetes.io/control-plane, operator: %1$s}]}}";
        var facts = new PlacementFacts(
                yaml("metadata: {}"),
                List.of(),
                false,
                List.of(yaml(plan.formatted("Exists")), yaml(plan.formatted("DoesNotExist"))));

        assertThat(PlacementCheck.judge("h1", Fact.of(facts), Fact.of(yaml("items: " + List.of(SERVER, AGENT))))
                        .findings())
                .singleElement()
                .asString()
                .contains("the Plan DoesNotExist", "agent-upgrade");
    }
}
