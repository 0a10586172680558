package io.kvorum.client;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/** Reads and writes the model's classes. Thread-safe. */
final class ModelSerialization extends KubernetesSerialization {
    /** Assigned while the superclass is constructed, so it must have no initializer. */
    private @Nullable ObjectMapper configured;

    /** Uses Jackson 2's defaults, like fabric8's own serializer, which would load the classes of all kinds to discover them. */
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
    protected ObjectMapper configureMapper(ObjectMapper mapper) {
        configured = super.configureMapper(mapper);
        return configured;
    }

    /** Returns the mapper, which works directly on bytes, whereas fabric8's methods copy the data through strings and buffers. */
    ObjectMapper mapper() {
        return Objects.requireNonNull(configured);
    }
}
