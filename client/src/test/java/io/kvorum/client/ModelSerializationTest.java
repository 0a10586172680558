package io.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.DefaultKubernetesResourceList;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import java.io.ByteArrayInputStream;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import tools.jackson.core.type.TypeReference;

class ModelSerializationTest {
    private final ModelSerialization serialization = new ModelSerialization();

    @Test
    void aListKeepsItsItems() {
        assertThat(read(ConfigMap.class, "[{'metadata':{'name':'a'}}]").getItems())
                .extracting(item -> item.getMetadata().getName())
                .containsExactly("a");
    }

    @Test
    void dataAfterAnObjectIsSkipped() {
        ConfigMap read = serialization.unmarshal("{\"metadata\":{\"name\":\"a\"}}\n---\n# the end", ConfigMap.class);

        assertThat(read.getMetadata().getName()).isEqualTo("a");
    }

    private <T extends HasMetadata> DefaultKubernetesResourceList<T> read(Class<T> kind, String items) {
        String list = "{'kind':'ConfigMapList','apiVersion':'v1','metadata':{'resourceVersion':'42'},'items':%s}"
                .formatted(items)
                .replace('\'', '"');
        Type type = serialization.constructParametricType(DefaultKubernetesResourceList.class, kind);
        return serialization.unmarshal(
                new ByteArrayInputStream(list.getBytes(StandardCharsets.UTF_8)),
                new TypeReference<DefaultKubernetesResourceList<T>>() {
                    @Override
                    public Type getType() {
                        return type;
                    }
                });
    }

    @Test
    void aNullListIsReadAsEmpty() {
        EndpointSlice slice = Json.read("{\"endpoints\": null, \"ports\": null}", EndpointSlice.class);

        assertThat(slice.getEndpoints()).isEmpty();
        assertThat(slice.getPorts()).isEmpty();
    }
}
