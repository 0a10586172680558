package io.kvorum.manifests;

import java.io.IOException;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Takes ownership of the fields that K3s set when it applied a file. Otherwise a port or container that was later removed from the file
 * would remain, owned by K3s's field manager. Stateless.
 */
record K3sFields(ManifestApi cluster) {
    /** Only K3s writes this annotation, together with the fields. */
    private static final String APPLIED = "f:objectset.rio.cattle.io/applied";

    void takeOver(String path) throws IOException {
        Optional<ObjectNode> live = cluster.find(path);
        if (live.isPresent() && live.get().path("metadata").path("managedFields") instanceof ArrayNode owners) {
            Optional<ObjectNode> ofK3s = owners.valueStream()
                    .filter(K3sFields::areOfK3s)
                    .map(ObjectNode.class::cast)
                    .findFirst();
            if (ofK3s.isPresent()) {
                makeOurs(ofK3s.get(), owners);
                cluster.replace(path, live.get());
            }
        }
    }

    /**
     * Returns true if this managed fields entry holds the fields that K3s applied. Before 1.21.2, a single entry also held the fields
     * that controllers wrote, such as a volume's claim; K3s remains the owner of such an entry.
     */
    private static boolean areOfK3s(JsonNode owner) {
        return owner.path("operation").asString("").equals("Update")
                && owner.path("manager").asString("").startsWith("deploy@")
                && owner.path("fieldsV1")
                        .path("f:metadata")
                        .path("f:annotations")
                        .has(APPLIED);
    }

    private static void makeOurs(ObjectNode ofK3s, ArrayNode owners) {
        for (int i = owners.size() - 1; i >= 0; i--) {
            JsonNode owner = owners.get(i);
            if (owner.path("manager").asString("").equals(ManifestApi.MANAGER)
                    && owner.path("operation").asString("").equals("Apply")) {
                add((ObjectNode) owner.path("fieldsV1"), (ObjectNode) ofK3s.path("fieldsV1"));
                owners.remove(i);
            }
        }
        ofK3s.put("manager", ManifestApi.MANAGER).put("operation", "Apply");
    }

    private static void add(ObjectNode fields, ObjectNode to) {
        fields.properties().forEach(field -> {
            ObjectNode below =
                    to.get(field.getKey()) instanceof ObjectNode there ? there : to.putObject(field.getKey());
            add((ObjectNode) field.getValue(), below);
        });
    }
}
