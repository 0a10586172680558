package io.kvorum.kinds;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kinds.pod.PodResources;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class PodResourcesTest {
    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text.replace('\'', '"'));
    }

    private static String container(String cpu, String more) {
        return "{'name':'c','resources':{'requests':{'cpu':'%s'},'limits':{'cpu':'%s'}}%s}".formatted(cpu, cpu, more);
    }

    @Test
    void initContainerIsAddedOnlyToPrecedingSidecars() {
        String sidecar = ",'restartPolicy':'Always'";
        JsonNode spec = json("{'containers':[%s,%s],'initContainers':[%s,%s,%s]}"
                .formatted(
                        container("100m", ""),
                        container("200m", ""),
                        container("10m", sidecar),
                        container("500m", ""),
                        container("20m", sidecar)));
        assertThat(PodResources.requests(spec)).hasToString("{cpu=510m}");
    }

    @Test
    void podLevelResourcesOverrideContainersAndOverheadIsAdded() {
        JsonNode spec =
                json("{'containers':[%s],'resources':{'requests':{'cpu':'2'}},'overhead':{'cpu':'1','memory':'1Mi'}}"
                        .formatted(container("100m", "")));
        assertThat(PodResources.requests(spec)).hasToString("{cpu=3, memory=1Mi}");
        assertThat(PodResources.limits(spec)).hasToString("{cpu=1100m}");
    }
}
