package io.kvorum.apiserver.audit;

import io.kvorum.apimachinery.codec.YamlDocuments;
import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apiserver.audit.Rule.Recording;
import io.kvorum.apiserver.http.BodyCopies;
import io.kvorum.http.Headers;
import io.kvorum.model.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An audit event whose request and response bodies are not decoded yet. The audit log's thread decodes the bodies, so that no request
 * waits for the decoding.
 *
 * @param tree owned by the thread that writes the event
 */
record Event(
        ObjectNode tree, @Nullable Body request, @Nullable Body response, Recording recording) {
    static final String REQUEST = "requestObject";
    static final String RESPONSE = "responseObject";

    private static final String TRUNCATED = "audit.k8s.io/truncated";

    /** @param isCut whether the body was too long and is omitted */
    record Body(Bytes bytes, String contentType, boolean isCut) {
        static @Nullable Body of(BodyCopies.@Nullable Copy copy, Headers headers) {
            return copy == null || (copy.size() == 0 && !copy.isCut())
                    ? null
                    : new Body(
                            Bytes.wrap(copy.bytes()),
                            headers.first("Content-Type").orElse(""),
                            copy.isCut());
        }

        /** Returns the decoded body, or a missing node if it is not an object, such as a container log. */
        JsonNode tree() {
            byte[] body = bytes.toByteArray();
            try {
                if (ProtobufCodec.isProtobuf(body)) {
                    return ProtobufCodec.builtIn().decode(body);
                }
                if (contentType.contains("yaml")) {
                    List<JsonNode> documents = YamlDocuments.read(new String(body, StandardCharsets.UTF_8));
                    return documents.isEmpty() ? MissingNode.getInstance() : documents.getFirst();
                }
                return JsonMapper.shared().readTree(body);
            } catch (JacksonException | IllegalArgumentException unreadable) {
                return MissingNode.getInstance();
            }
        }
    }

    /** Returns the approximate size in bytes. */
    int size() {
        return 1024
                + (request == null ? 0 : request.bytes().length())
                + (response == null ? 0 : response.bytes().length());
    }

    /** Builds the complete event. Call it only once. */
    ObjectNode complete() {
        put(REQUEST, recording.level().has(Level.REQUEST) ? request : null);
        JsonNode answer = put(RESPONSE, response);
        if (Tree.text(answer, "kind").equals("Status")) {
            ObjectNode status = Tree.ensureObject(tree, "responseStatus");
            int code = status.path("code").intValue(0);
            for (String field : List.of("status", "message", "reason", "details")) {
                if (Tree.has(answer, field) && !Tree.has(status, field)) {
                    status.set(field, Tree.at(answer, field));
                }
            }
            status.remove("code");
            status.put("code", code);
        }
        if (!recording.level().has(Level.REQUEST_RESPONSE)) {
            tree.remove(RESPONSE);
        }
        if (tree.path("annotations").isEmpty()) {
            tree.remove("annotations");
        }
        return tree;
    }

    private JsonNode put(String field, @Nullable Body body) {
        JsonNode object = body == null ? MissingNode.getInstance() : body.tree();
        boolean isWanted = recording.level().has(field.equals(RESPONSE) ? Level.REQUEST_RESPONSE : Level.REQUEST);
        if (body != null && body.isCut() && isWanted) {
            Tree.ensureObject(tree, "annotations").put(TRUNCATED, "true");
        }
        if (object.isMissingNode()) {
            tree.remove(field);
            return object;
        }
        if (recording.omitsManagedFields()) {
            withoutManagedFields(object);
            Tree.list(object, "items").forEach(Event::withoutManagedFields);
        }
        tree.set(field, object);
        return object;
    }

    private static void withoutManagedFields(JsonNode object) {
        Tree.objectAt(object, "metadata").ifPresent(metadata -> metadata.remove("managedFields"));
    }
}
