package io.kvorum.client;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.fabric8.kubernetes.api.model.DefaultKubernetesResourceList;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListMeta;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Reads and writes the model's classes. An informer's empty list is made without the class of its items: Jackson takes milliseconds and
 * memory to learn one, and most clusters have nothing of most kinds that controllers follow. Any thread.
 */
final class ModelSerialization extends KubernetesSerialization {
    /** Longer ones have items. */
    private static final int LONGEST_EMPTY_BYTES = 1000;

    /** With Jackson 2's defaults, as the library's own has it. To find the classes of all kinds by itself, it would load them. */
    ModelSerialization() {
        super(
                JsonMapper.builderWithJackson2Defaults()
                        // the API writes some empty lists as null, and the getters must still return a list
                        .withConfigOverride(
                                List.class, list -> list.setNullHandling(JsonSetter.Value.forValueNulls(Nulls.SKIP)))
                        .build(),
                false);
    }

    @Override
    @SuppressWarnings("unchecked") // the type is that of the list
    public <T> T unmarshal(InputStream content, TypeReference<T> type) {
        if (!(type.getType() instanceof JavaType list) || !list.hasRawClass(DefaultKubernetesResourceList.class)) {
            return super.unmarshal(content, type);
        }
        byte[] bytes = read(content);
        if (bytes.length <= LONGEST_EMPTY_BYTES) {
            JsonNode tree = JsonMapper.shared().readTree(bytes);
            if (tree.path("items").isEmpty()) {
                return (T) empty(tree);
            }
        }
        return super.unmarshal(new ByteArrayInputStream(bytes), type);
    }

    private static byte[] read(InputStream content) {
        try {
            return content.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException("the API's answer broke off", e);
        }
    }

    private DefaultKubernetesResourceList<HasMetadata> empty(JsonNode tree) {
        var list = new DefaultKubernetesResourceList<HasMetadata>();
        list.setApiVersion(tree.path("apiVersion").asString(""));
        list.setKind(tree.path("kind").asString(""));
        list.setMetadata(convertValue(tree.path("metadata"), ListMeta.class));
        return list;
    }
}
