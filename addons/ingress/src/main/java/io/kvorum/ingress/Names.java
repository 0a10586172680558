package io.kvorum.ingress;

import io.kvorum.client.Json;
import io.kvorum.client.ObjectKey;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The names that K3s's Traefik has, on which users' policies, Services and scripts rely. */
final class Names {
    static final String NAMESPACE = "kube-system";
    static final String TRAEFIK = "traefik";
    static final String INSTANCE = "traefik-kube-system";
    static final ObjectKey KEY = new ObjectKey(NAMESPACE, TRAEFIK);

    static final String NAME_LABEL = "app.kubernetes.io/name";
    static final String INSTANCE_LABEL = "app.kubernetes.io/instance";
    static final String MANAGER_LABEL = "app.kubernetes.io/managed-by";
    /** The value of {@link #MANAGER_LABEL}, and the field manager. */
    static final String KVORUM = "kvorum";

    private Names() {}

    /** Returns the labels of Traefik's pods. */
    static ObjectNode podLabels() {
        return Json.object().put(NAME_LABEL, TRAEFIK).put(INSTANCE_LABEL, INSTANCE);
    }

    static boolean isOwned(JsonNode object) {
        return object.path("metadata")
                .path("labels")
                .path(MANAGER_LABEL)
                .asString("")
                .equals(KVORUM);
    }
}
