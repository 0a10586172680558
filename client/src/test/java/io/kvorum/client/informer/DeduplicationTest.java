package io.kvorum.client.informer;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.kvorum.client.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DeduplicationTest {
    private static final String POD = """
            {"metadata": {"name": "%s", "labels": {"app": "shop"}},
             "spec": {"tolerations": [{"key": "a"}, {"key": "b"}],
                      "containers": [{"name": "app", "image": "%s", "args": ["x", null],
                                      "resources": {"limits": {"cpu": "1"}},
                                      "readinessProbe": {"tcpSocket": {"port": %s}}}]}%s}""";

    @Test
    void equalPartsAreShared() {
        Pod first = stored(POD.formatted("a", "shop:1", 80, ""), null);
        Pod second = stored(POD.formatted("b", "shop:2", 80, ""), first);

        assertThat(second.getMetadata().getLabels())
                .isSameAs(first.getMetadata().getLabels());
        assertThat(second.getSpec().getTolerations()).isSameAs(first.getSpec().getTolerations());
        assertThat(second.getSpec().getContainers().getFirst().getReadinessProbe())
                .isSameAs(first.getSpec().getContainers().getFirst().getReadinessProbe());
        assertThat(second.getSpec().getVolumes()).isSameAs(second.getSpec().getInitContainers());
    }

    @Test
    void noObjectChangesItsValue() {
        List<String> texts = List.of(
                POD.formatted("a", "shop:1", 80, ""),
                POD.formatted("a", "shop:1", "\"80\"", ""),
                POD.formatted("a", "shop:1", 81, ", \"future\": {\"list\": []}"),
                POD.formatted("a", "shop:1", 80, "").replace(", {\"key\": \"b\"}", ""),
                POD.formatted("a", "shop:1", 80, "").replace("null", "\"x\""),
                POD.formatted("a", "shop:1", 80, "").replace("\"cpu\": \"1\"", "\"cpu\": \"1000m\""),
                "{\"metadata\": {}}");
        for (String before : texts) {
            for (String after : texts) {
                Pod first = stored(before, null);
                Pod second = stored(after, first);

                assertThat(Json.text(first)).isEqualTo(Json.text(Json.read(before, Pod.class)));
                assertThat(Json.text(second)).isEqualTo(Json.text(Json.read(after, Pod.class)));
            }
        }
    }

    @Test
    void aBuilderMakesAModifiableCopy() {
        Pod pod = stored(POD.formatted("a", "shop:1", 80, ""), null);

        Pod copy = new PodBuilder(pod)
                .editMetadata()
                .addToAnnotations("a", "b")
                .addToFinalizers("c")
                .endMetadata()
                .build();

        assertThat(copy.getMetadata().getAnnotations()).containsEntry("a", "b");
        assertThat(pod.getMetadata().getAnnotations()).isEmpty();
    }

    private static Pod stored(String text, @Nullable Pod similar) {
        Pod pod = Json.read(text, Pod.class);
        Deduplication.apply(pod, similar);
        return pod;
    }
}
