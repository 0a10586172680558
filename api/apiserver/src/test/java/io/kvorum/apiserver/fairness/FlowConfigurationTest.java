package io.kvorum.apiserver.fairness;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.http.RequestParser;
import io.kvorum.http.QueryParameters;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

class FlowConfigurationTest {
    private static final QueryParameters NO_QUERY = QueryParameters.parse("");

    @ParameterizedTest
    @CsvSource({
        "system:admin, system:masters, GET, /api/v1/pods, exempt, exempt",
        "system:anonymous, system:unauthenticated, GET, /readyz, probes, exempt",
        "system:kube-scheduler, system:authenticated, PUT, /apis/coordination.k8s.io/v1/namespaces/kube-system/leases/s, system-leader-election, leader-election",
        "system:serviceaccount:kube-system:a, system:serviceaccounts, GET, /apis/coordination.k8s.io/v1/namespaces/n/leases/a, system-leader-election, leader-election",
        "system:node:h1, system:nodes, PUT, /apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/h1, system-node-high, node-high",
        "system:node:h1, system:nodes, PATCH, /api/v1/nodes/h1/status, system-node-high, node-high",
        "system:node:h1, system:nodes, GET, /api/v1/pods, system-nodes, system",
        "system:kube-controller-manager, system:authenticated, GET, /api/v1/pods, kube-controller-manager, workload-high",
        "system:serviceaccount:kube-system:a, system:serviceaccounts, GET, /api/v1/pods, kube-system-service-accounts, workload-high",
        "system:serviceaccount:web:a, system:serviceaccounts, GET, /api/v1/pods, service-accounts, workload-low",
        "alice, system:authenticated, GET, /version, global-default, global-default",
        "alice, nobody, GET, /version, catch-all, catch-all"
    })
    void requestsAreClassifiedAsInUpstream(
            String user, String group, String method, String path, String schema, String level) {
        var match = FlowConfiguration.STANDARD.match(
                RequestParser.parse(method, path, NO_QUERY), new Caller(user, "", List.of(group), Map.of()));
        assertThat(match.schema().name()).isEqualTo(schema);
        assertThat(match.level().name()).isEqualTo(level);
    }

    @Test
    void flowSchemaWithoutItsPriorityLevelIsIgnored() {
        ObjectNode schema = Tree.object();
        schema.putObject("metadata").put("name", "mine");
        ObjectNode spec = schema.putObject("spec").put("matchingPrecedence", 5);
        spec.putObject("priorityLevelConfiguration").put("name", "gone");
        assertThat(FlowConfiguration.of(List.of(schema), List.of()).schemas())
                .extracting(FlowSchema::name)
                .doesNotContain("mine")
                .startsWith("exempt", "probes")
                .endsWith("catch-all");
    }
}
