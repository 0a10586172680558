package io.kvorum.kinds.custom;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.kinds.VersionConversion;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Converts custom resources with a conversion webhook, which may change everything except the object's identity and the metadata that
 * the server manages.
 */
record WebhookConversion(ResourceType type, ObjectConverter program) implements VersionConversion {
    /** The metadata that the webhook may change. */
    private static final List<String> FREE = List.of("labels", "annotations");

    private static final List<String> IDENTITY = List.of("name", "namespace", "uid");

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public ObjectNode served(ObjectNode stored) {
        return served(List.of(stored)).getFirst();
    }

    @Override
    public List<ObjectNode> served(List<ObjectNode> stored) {
        return converted(stored, type.groupVersion().apiVersion());
    }

    @Override
    public ObjectNode stored(ObjectNode served) {
        String apiVersion = new GroupVersion(type.id().group(), type.storageVersion()).apiVersion();
        return converted(List.of(served), apiVersion).getFirst();
    }

    /** Sends only the objects that are in another version. */
    private List<ObjectNode> converted(List<ObjectNode> objects, String apiVersion) {
        List<ObjectNode> others = objects.stream()
                .filter(each -> !Tree.text(each, "apiVersion").equals(apiVersion))
                .toList();
        if (others.isEmpty()) {
            return objects;
        }
        List<ObjectNode> answers = program.convert(others, apiVersion);
        if (answers.size() != others.size()) {
            throw failed("returned %d objects, expected %d".formatted(answers.size(), others.size()));
        }
        List<ObjectNode> all = new ArrayList<>();
        int next = 0;
        for (ObjectNode object : objects) {
            all.add(
                    Tree.text(object, "apiVersion").equals(apiVersion)
                            ? object
                            : checked(object, answers.get(next++), apiVersion));
        }
        return all;
    }

    private ObjectNode checked(ObjectNode object, ObjectNode answer, String apiVersion) {
        require("apiVersion", apiVersion, Tree.text(answer, "apiVersion"));
        require("kind", type.kind(), Tree.text(answer, "kind"));
        for (String field : IDENTITY) {
            require("metadata." + field, Tree.text(object, "metadata", field), Tree.text(answer, "metadata", field));
        }
        ObjectNode metadata =
                Tree.objectAt(object, "metadata").orElseGet(Tree::object).deepCopy();
        for (String field : FREE) {
            JsonNode changed = Tree.at(answer, "metadata", field);
            if (changed.isMissingNode()) {
                metadata.remove(field);
            } else if (changed.isObject() && changed.valueStream().allMatch(JsonNode::isString)) {
                metadata.set(field, changed);
            } else {
                throw failed("returned invalid metadata: %s must be an object of strings".formatted(field));
            }
        }
        answer.set("metadata", metadata);
        return answer;
    }

    private void require(String field, String expected, String found) {
        if (!expected.equals(found)) {
            throw failed("returned an invalid object: %s must be \"%s\", not \"%s\"".formatted(field, expected, found));
        }
    }

    private ApiException failed(String why) {
        return ApiException.internal("conversion webhook for %s, Kind=%s %s"
                .formatted(type.groupVersion().apiVersion(), type.kind(), why));
    }
}
