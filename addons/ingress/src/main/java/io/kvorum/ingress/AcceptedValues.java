package io.kvorum.ingress;

import io.kvorum.client.Json;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The values that Traefik runs with. They are stored, so that they stay in force while the HelmChartConfig is rejected.
 *
 * @param isUpgraded true if the cluster had the nginx ingress, which did not verify the certificates of backends
 * @param keepsPlacement true from the upgrade from nginx until the values change. nginx ignored the values that move Traefik off some
 *     nodes. If those values were applied, Traefik would no longer see the client addresses that allow lists check.
 */
record AcceptedValues(ObjectNode values, boolean isUpgraded, boolean keepsPlacement) {
    private static final List<String> PLACEMENT =
            List.of("image", "hostNetwork", "nodeSelector", "affinity", "persistence", "certificatesResolvers");

    /** Keeps only the sections of the values that the nginx ingress used, for an upgrade in which the other sections are rejected. */
    static AcceptedValues asNginxReadThem(ObjectNode values) {
        return new AcceptedValues(
                values.deepCopy().retain("ports", "service", "providers", "logs", "accessLog", "additionalArguments"),
                true,
                true);
    }

    static AcceptedValues ofJson(JsonNode stored) {
        return new AcceptedValues(
                stored.path("values") instanceof ObjectNode values ? values : Json.object(),
                stored.path("upgraded").asBoolean(false),
                stored.path("keepsPlacement").asBoolean(false));
    }

    ObjectNode toJson() {
        return Json.object()
                .put("upgraded", isUpgraded)
                .put("keepsPlacement", keepsPlacement)
                .set("values", values);
    }

    AcceptedValues changedTo(ObjectNode next) {
        return next.toString().equals(values.toString()) ? this : new AcceptedValues(next, isUpgraded, false);
    }

    ObjectNode effective() {
        ObjectNode effective = values.deepCopy();
        if (keepsPlacement) {
            effective.remove(PLACEMENT);
            if (effective.get("deployment") instanceof ObjectNode deployment) {
                deployment.remove("replicas");
            }
            if (effective.get("additionalArguments") instanceof ArrayNode arguments) {
                arguments.removeIf(
                        word -> word.asString("").toLowerCase(Locale.ROOT).contains("-certificatesresolvers."));
            }
        }
        return effective;
    }
}
