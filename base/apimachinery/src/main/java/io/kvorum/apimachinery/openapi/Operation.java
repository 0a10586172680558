package io.kvorum.apimachinery.openapi;

import io.kvorum.apimachinery.type.GroupVersionKind;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * One HTTP method of one path.
 *
 * @param method in lower case
 * @param action as in x-kubernetes-action
 * @param kind null for a path that serves no resource
 * @param requestSchema the schema of the request body, empty for none
 * @param responseSchema the schema of the response, empty for a stream or text
 */
record Operation(
        String method,
        String action,
        String id,
        @Nullable GroupVersionKind kind,
        List<Parameter> parameters,
        String requestSchema,
        String responseSchema) {
    boolean isPatch() {
        return action.equals("patch");
    }

    boolean isList() {
        return action.equals("list") || action.startsWith("watch");
    }

    /** The descriptions of the successful responses, by status code. */
    SortedMap<String, String> responses() {
        SortedMap<String, String> responses = new TreeMap<>(Map.of("200", "OK"));
        if (List.of("post", "put", "patch").contains(action)) {
            responses.put("201", "Created");
        }
        if (List.of("post", "delete").contains(action)) {
            responses.put("202", "Accepted");
        }
        return responses;
    }

    /** Writes the vendor extensions that name the action and the kind. */
    void writeExtensions(JsonGenerator out) {
        if (kind != null) {
            out.writeStringProperty("x-kubernetes-action", action);
            out.writeObjectPropertyStart("x-kubernetes-group-version-kind");
            SchemaJson.writeKind(out, kind);
            out.writeEndObject();
        }
    }
}
