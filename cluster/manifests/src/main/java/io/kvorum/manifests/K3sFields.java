package io.kvorum.manifests;

import java.io.IOException;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The fields that K3s wrote into an object when it applied a file. A port or a container that has gone from the file since would stay
 * as K3s's, unless this server counts as the one that applied it. Stateless.
 */
record K3sFields(ManifestApi cluster) {
    /** K3s alone writes this annotation, with the fields. */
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

    /** Before 1.21.2 one entry had what controllers wrote, too, such as the claim that a volume is for; that stays K3s's. */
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
