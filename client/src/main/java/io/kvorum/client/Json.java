package io.kvorum.client;

import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import io.kvorum.model.ManagedFieldsText;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts between JSON text, JSON trees and fabric8 objects. Thread-safe. */
public final class Json {
    private static final JsonMapper MAPPER = JsonMapper.builder().build();
    /** Shared by the process, because introspecting the model classes takes time and megabytes of memory. */
    private static final ModelSerialization MODELS = models();

    private Json() {}

    /** Registers only Status, which the library reads without knowing its class. */
    private static ModelSerialization models() {
        var models = new ModelSerialization();
        models.registerKubernetesResource(Status.class);
        return models;
    }

    static KubernetesSerialization forClients() {
        return MODELS;
    }

    public static JsonNode parse(String text) {
        return MAPPER.readTree(text);
    }

    /** Converts the object to the JSON tree that a request would send. */
    public static ObjectNode of(Object model) {
        return (ObjectNode) MAPPER.readTree(text(model));
    }

    /** Serializes the object as a request would send it. */
    public static String text(Object model) {
        return MODELS.asJson(model);
    }

    /** Parses JSON or YAML into a fabric8 object or a map. */
    public static <T> T read(String text, Class<T> type) {
        return MODELS.unmarshal(text, type);
    }

    /** One of fabric8's objects, from the JSON that starts at this index. */
    static <T> T read(byte[] json, int start, Class<T> type) {
        return MODELS.mapper().readValue(json, start, json.length - start, type);
    }

    /** As {@link #read(byte[], int, Class)}, but first blanks the managed fields in the array. */
    public static <T> T readWithoutManagedFields(byte[] json, int start, Class<T> type) {
        ManagedFieldsText.blank(json, start);
        return read(json, start, type);
    }

    static byte[] bytes(Object model) {
        return MODELS.mapper().writeValueAsBytes(model);
    }

    public static ObjectNode object() {
        return MAPPER.createObjectNode();
    }

    public static ArrayNode array() {
        return MAPPER.createArrayNode();
    }
}
