package io.kvorum.client.objects;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.Json;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedPlacementTest {
    private static final String SERVER = "node-role.kubernetes.io/control-plane";
    private static final String DEDICATED = "{key: dedicated, effect: NoSchedule}";

    private static Node node(String name, String label, String taints) {
        return Json.read(
                "metadata: {name: %s, labels: {%s: 'true'}}\nspec: {taints: [%s]}".formatted(name, label, taints),
                Node.class);
    }

    private static boolean restricts(boolean runsKubelet, Node... nodes) {
        Namespace system = Json.read("metadata: {annotations: {kvorum.io/trusted-placement: 'true'}}", Namespace.class);
        return TrustedPlacement.of(system, List.of(nodes), new TrustedPlacement.Leader("h1", runsKubelet))
                .restricts(List.of());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "node.kubernetes.io/unreachable",
                "node.kubernetes.io/unschedulable",
                "node.kubernetes.io/disk-pressure",
                "node.cloudprovider.kubernetes.io/uninitialized",
                "node.cilium.io/agent-not-ready",
                "CriticalAddonsOnly",
                SERVER
            })
    void temporaryAndToleratedTaintsDoNotAllowAgents(String key) {
        assertThat(restricts(true, node("h1", SERVER, "{key: %s, effect: NoExecute}".formatted(key))))
                .isTrue();
    }

    @Test
    void aServerThatIsNotRegisteredOrLabelledDoesNotAllowAgents() {
        assertThat(restricts(true, node("h2", "agent", ""))).isTrue();
        assertThat(restricts(true, node("h1", "other", DEDICATED))).isTrue();
    }

    @Test
    void agentsAreAllowedOnlyIfNoServerCanRunPodsAndNoNodeIsLabelled() {
        assertThat(restricts(true, node("h1", SERVER, DEDICATED))).isFalse();
        assertThat(restricts(false, node("h2", "agent", ""))).isFalse();
        assertThat(restricts(false, node("h2", SERVER, ""))).isTrue();
        assertThat(restricts(false, node("h2", TrustedPlacement.LABEL, DEDICATED)))
                .isTrue();
    }
}
