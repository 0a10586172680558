package io.kvorum.controllers;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import java.util.Map;
import java.util.TreeMap;

/** Replaces fields of an object's metadata. Thread-safe. */
public final class MetadataPatch {
    private MetadataPatch() {}

    /**
     * Replaces one metadata field. Throws a conflict if the object has changed since it was read, so that the controller retries.
     * Returns false if the object no longer exists.
     */
    public static boolean replace(ObjectApi api, HasMetadata object, String field, Object value) {
        return replace(api, object, Map.of(field, value));
    }

    /**
     * Replaces several metadata fields. Throws a conflict if the object has changed since it was read. Returns false if the object no
     * longer exists.
     */
    public static boolean replace(ObjectApi api, HasMetadata object, Map<String, Object> fields) {
        Map<String, Object> metadata = new TreeMap<>(fields);
        metadata.put("uid", object.getMetadata().getUid());
        metadata.put("resourceVersion", object.getMetadata().getResourceVersion());

        String path = ApiResource.of(object.getClass()).path(ObjectKey.of(object));
        return api.mergePatchAt(path, Json.text(Map.of("metadata", metadata)));
    }
}
