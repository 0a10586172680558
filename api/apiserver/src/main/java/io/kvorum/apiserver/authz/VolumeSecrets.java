package io.kvorum.apiserver.authz;

import java.util.List;
import tools.jackson.databind.JsonNode;

/** The Secrets that a node needs to mount a PersistentVolume. Pure functions. */
final class VolumeSecrets {
    /** The field names vary by driver. Secrets that only the control plane uses are excluded. */
    private static final List<String> REFERENCES =
            List.of("secretRef", "nodeStageSecretRef", "nodePublishSecretRef", "nodeExpandSecretRef");

    private VolumeSecrets() {}

    static boolean include(JsonNode volume, String namespace, String name) {
        JsonNode spec = volume.path("spec");
        String usual = spec.path("claimRef").path("namespace").asString("");
        for (var source : spec.properties()) {
            for (String field : REFERENCES) {
                JsonNode reference = source.getValue().path(field);
                if (reference.path("name").asString("").equals(name)
                        && reference.path("namespace").asString(usual).equals(namespace)) {
                    return true;
                }
            }
        }
        JsonNode azure = spec.path("azureFile");
        return azure.path("secretName").asString("").equals(name)
                && azure.path("secretNamespace").asString(usual).equals(namespace);
    }
}
