package io.kvorum.kinds.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.apimachinery.validation.Field;
import io.kvorum.apimachinery.validation.ValidationErrors;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

final class ResizeRulesTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String REQUESTS = "'requests':{'cpu':'%s','memory':'64Mi'}";

    private static ObjectNode read(String json) {
        return (ObjectNode) JSON.readTree(json.replace('\'', '"'));
    }

    private static ObjectNode pod(String resources) {
        return read("{'spec':{'containers':[{'name':'a','resources':{%s}}]}}".formatted(resources));
    }

    private static List<String> resize(ObjectNode before, ObjectNode after) {
        ValidationErrors problems = new ValidationErrors();
        ResizeRules.check(after, before, problems);
        return texts(problems);
    }

    private static List<String> texts(ValidationErrors problems) {
        return problems.causes().stream()
                .map(cause -> cause.field() + ": " + cause.message())
                .toList();
    }

    @Test
    void onlyCpuAndMemoryOfARunningPodCanChange() {
        String small = REQUESTS.formatted("100m");
        assertThat(resize(pod(small), pod(REQUESTS.formatted("2")))).isEmpty();
        assertThat(resize(pod(small), pod(small + ",'limits':{'memory':'1Gi'}")))
                .isEmpty();

        assertThat(resize(pod(small), pod(small + ",'limits':{'ephemeral-storage':'1Gi'}")))
                .containsExactly("spec: Forbidden: only cpu and memory resources are mutable");
        assertThat(resize(pod(small), pod("'requests':{'cpu':'100m'}")))
                .containsExactly(
                        "spec.containers[0].resources.requests: Forbidden: resource requests cannot be removed");
    }

    @Test
    void resizeCannotChangeTheQosClass() {
        String limits = ",'limits':{'cpu':'%s','memory':'64Mi'}";
        String guaranteed = REQUESTS.formatted("100m") + limits.formatted("100m");

        assertThat(resize(pod(guaranteed), pod(REQUESTS.formatted("200m") + limits.formatted("200m"))))
                .isEmpty();
        assertThat(resize(pod(guaranteed), pod(REQUESTS.formatted("100m") + limits.formatted("200m"))))
                .singleElement()
                .asString()
                .startsWith("spec: Invalid value: \"Guaranteed\": Pod QOS Class may not change");
    }

    @Test
    void resizeThatTheNodeWouldIgnoreIsRejected() {
        String init = "{'spec':{'initContainers':[{'name':'i','resources':{'requests':{'cpu':'%s'}}}]}}";
        assertThat(resize(read(init.formatted("1")), read(init.formatted("2"))))
                .singleElement()
                .asString()
                .contains("resources for non-sidecar init containers are immutable");

        String whole = "{'spec':{'resources':{'requests':{'cpu':'%s'}},'containers':[{'name':'a'}]}}";
        assertThat(resize(read(whole.formatted("1")), read(whole.formatted("2"))))
                .singleElement()
                .asString()
                .startsWith("spec.resources: Forbidden: pod-level resources cannot be resized");

        ObjectNode onOldNode = pod(REQUESTS.formatted("1"));
        onOldNode.set("status", read("{'containerStatuses':[{'name':'a','state':{'running':{}}}]}"));
        assertThat(resize(onOldNode, pod(REQUESTS.formatted("2"))))
                .singleElement()
                .asString()
                .contains("does not support in-place resize");
    }

    @Test
    void aResizePolicyNamesCpuOrMemoryOnce() {
        ValidationErrors problems = new ValidationErrors();
        JsonNode container = read("""
                    {'resizePolicy':[
                     {'resourceName':'cpu','restartPolicy':'NotRequired'},
                     {'resourceName':'cpu','restartPolicy':'RestartContainer'},
                     {'resourceName':'disk','restartPolicy':'NotRequired'}]}""");
        ResizeRules.policies(Field.root(container, problems).get("resizePolicy"), "Never");
        assertThat(texts(problems))
                .containsExactly(
                        "resizePolicy[1]: Duplicate value: \"cpu\"",
                        "resizePolicy: Invalid value: \"RestartContainer\": must be 'NotRequired' when `restartPolicy` is 'Never'",
                        "resizePolicy: Unsupported value: \"disk\": supported values: \"cpu\", \"memory\"");
    }
}
