package io.kvorum.status;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

class NodeStateTest {
    private static String readyMessage(String spec) {
        String node = """
                {"spec": %s, "status": {"conditions": [{"type": "Ready", "status": "False", "message": "NetworkReady=false"}]}}
                """.formatted(spec);
        return NodeState.of(JsonMapper.shared().readTree(node)).readyMessage();
    }

    @Test
    void aMissingPodCidrIsNamedAsTheCauseOfAMissingNetwork() {
        assertThat(readyMessage("{}")).contains("no pod CIDR", "NetworkReady=false");
        assertThat(readyMessage("{\"podCIDR\": \"10.42.1.0/24\"}")).isEqualTo("NetworkReady=false");
    }
}
