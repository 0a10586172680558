package io.kvorum.registry.request;

import io.kvorum.apimachinery.apply.StatusMetadata;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The part of an object that a write may change, depending on the subresource. */
public enum WriteScope {
    /** Everything except the status, if the kind has a status subresource. */
    OBJECT,
    /** Only the status and the metadata that {@link StatusMetadata} lists. */
    STATUS,
    /** Only {@code spec.finalizers} of a Namespace. */
    FINALIZE,
    /** Only {@code spec.ephemeralContainers} of a Pod. */
    EPHEMERAL_CONTAINERS,
    /** Only the resources of a Pod's containers. */
    RESIZE,
    /** Only the metadata and {@code status.conditions} of a CertificateSigningRequest. */
    APPROVAL,
    /** A change by the server itself, such as a binding. Does not increment the generation. */
    SERVER;

    /**
     * Returns the old object with the part in this scope taken from the new object. If it builds a new tree, it modifies neither
     * argument.
     */
    public ObjectNode merged(ObjectNode next, ObjectNode old, boolean hasStatus) {
        return switch (this) {
            case OBJECT -> {
                if (hasStatus) {
                    replace(next, old, "status");
                }
                yield next;
            }
            case SERVER -> next;
            case STATUS -> {
                ObjectNode merged = withMetadata(next, old);
                replace(merged, next, "status");
                yield merged;
            }
            case FINALIZE -> specField(next, old, "finalizers");
            case EPHEMERAL_CONTAINERS -> specField(next, old, "ephemeralContainers");
            case RESIZE -> resized(next, old);
            case APPROVAL -> {
                ObjectNode merged = withMetadata(next, old);
                replace(merged.withObjectProperty("status"), objectAt(next, "status"), "conditions");
                yield merged;
            }
        };
    }

    private static ObjectNode specField(ObjectNode next, ObjectNode old, String field) {
        ObjectNode merged = withVersion(next, old);
        replace(merged.withObjectProperty("spec"), objectAt(next, "spec"), field);
        return merged;
    }

    private static ObjectNode resized(ObjectNode next, ObjectNode old) {
        ObjectNode merged = withVersion(next, old);
        replace(merged.withObjectProperty("spec"), objectAt(next, "spec"), "resources");
        for (String list : new String[] {"containers", "initContainers"}) {
            JsonNode wanted = objectAt(next, "spec").path(list);
            if (!names(wanted).equals(names(objectAt(old, "spec").path(list)))) {
                replace(merged.withObjectProperty("spec"), objectAt(next, "spec"), list); // validation rejects it
                continue;
            }
            for (JsonNode container : merged.withObjectProperty("spec").path(list)) {
                for (JsonNode candidate : wanted) {
                    if (candidate.path("name").equals(container.path("name"))) {
                        replace((ObjectNode) container, (ObjectNode) candidate, "resources");
                        replace((ObjectNode) container, (ObjectNode) candidate, "resizePolicy");
                    }
                }
            }
        }
        return merged;
    }

    private static List<String> names(JsonNode containers) {
        return containers
                .valueStream()
                .map(container -> container.path("name").asString(""))
                .toList();
    }

    private static ObjectNode withMetadata(ObjectNode next, ObjectNode old) {
        ObjectNode merged = withVersion(next, old);
        StatusMetadata.FIELDS.forEach(field -> replace(metadataOf(merged), metadataOf(next), field));
        return merged;
    }

    private static ObjectNode withVersion(ObjectNode next, ObjectNode old) {
        ObjectNode merged = old.deepCopy();
        ObjectNode metadata = merged.withObjectProperty("metadata");
        replace(metadata, metadataOf(next), "resourceVersion");
        replace(metadata, metadataOf(next), "managedFields");
        return merged;
    }

    private static ObjectNode metadataOf(ObjectNode object) {
        return objectAt(object, "metadata");
    }

    private static ObjectNode objectAt(ObjectNode object, String field) {
        return object.get(field) instanceof ObjectNode found ? found : object.objectNode();
    }

    private static void replace(ObjectNode target, ObjectNode source, String field) {
        JsonNode value = source.get(field);
        if (value == null) {
            target.remove(field);
        } else {
            target.set(field, value.deepCopy());
        }
    }
}
