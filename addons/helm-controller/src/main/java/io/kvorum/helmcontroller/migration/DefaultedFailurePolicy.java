package io.kvorum.helmcontroller.migration;

import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import java.util.List;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tells a {@code failurePolicy: reinstall} that a user wrote from the one that the CRDs of K3s and of data formats up to format 5 (release 1.1.0)
 * fill in, and removes the
 * latter from HelmCharts. Managed fields show the difference for applied objects. For other clients they do not, so the value counts only
 * if it was written after the HelmChart was seen without the default. An annotation records that. Thread-safe.
 */
public final class DefaultedFailurePolicy {
    private static final String FIELD = "failurePolicy";
    private static final String REINSTALL = "reinstall";
    private static final String CHECKED = "kvorum.io/failure-policy-checked";
    private static final String DEFINITION =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/helmcharts.helm.cattle.io";
    private static final String DEFAULT =
            "/spec/versions/0/schema/openAPIV3Schema/properties/spec/properties/failurePolicy/default";

    private final ObjectApi api;

    public DefaultedFailurePolicy(ObjectApi api) {
        this.api = api;
    }

    /** Returns a HelmChart's spec with the former default, so that its removal changes no hash and runs no Job. */
    public static JsonNode filledIn(JsonNode spec) {
        return spec instanceof ObjectNode object && !spec.has(FIELD)
                ? object.deepCopy().put(FIELD, REINSTALL)
                : spec;
    }

    /** Returns the policy that a user has set, where the HelmChartConfig takes precedence; empty for none. */
    public String policy(JsonNode chart, JsonNode config) {
        if (!value(config).isEmpty() && !hasNoAuthor(config)) {
            return value(config);
        }
        return isPending(chart) ? "" : value(chart);
    }

    /** Returns true if the HelmChart has a value that may be the default. It cannot be removed while the CRD fills it in. */
    public boolean isPending(JsonNode chart) {
        boolean isNew = !chart.at("/metadata/annotations").has("helmcharts.cattle.io/managed-by");
        return hasNoAuthor(chart) || (isUnproven(chart) && !isChecked(chart) && (!isNew || isFilledIn()));
    }

    /** Removes the default, or records that there is none. Returns true if the HelmChart must be read again. */
    public boolean migrate(ObjectKey key, JsonNode chart) {
        ObjectNode patch = Json.object();
        ObjectNode metadata = patch.putObject("metadata").set("resourceVersion", chart.at("/metadata/resourceVersion"));
        if (isPending(chart)) {
            patch.putObject("spec").putNull(FIELD);
        } else if (isChecked(chart)) {
            return false;
        } else {
            metadata.putObject("annotations").put(CHECKED, "true");
        }
        return !isFilledIn()
                && api.mergePatchAt(
                        "/apis/helm.cattle.io/v1/namespaces/%s/helmcharts/%s".formatted(key.namespace(), key.name()),
                        patch.toString());
    }

    private boolean isFilledIn() {
        return api.findAt(DEFINITION)
                .filter(definition -> !definition.at(DEFAULT).isMissingNode())
                .isPresent();
    }

    private static boolean isChecked(JsonNode chart) {
        return chart.at("/metadata/annotations").has(CHECKED);
    }

    /** Returns true if the value is in no applied manifest, and no other client has written it. */
    private static boolean hasNoAuthor(JsonNode object) {
        return isUnproven(object)
                && !object.at("/metadata/managedFields").isEmpty()
                && owners(object).stream()
                        .allMatch(owner -> owner.path("manager").asString("").equals("kubectl-client-side-apply"));
    }

    /** Returns true if the value is {@code reinstall}, and no applied manifest is known to contain it. */
    private static boolean isUnproven(JsonNode object) {
        return value(object).equals(REINSTALL)
                && owners(object).stream()
                        .noneMatch(owner -> owner.path("operation").asString("").equals("Apply"))
                && lastApplied(object)
                        .filter(each -> value(each).equals(REINSTALL))
                        .isEmpty();
    }

    private static List<JsonNode> owners(JsonNode object) {
        return object.at("/metadata/managedFields")
                .valueStream()
                .filter(owner -> owner.at("/fieldsV1/f:spec").has("f:" + FIELD))
                .toList();
    }

    private static Optional<JsonNode> lastApplied(JsonNode object) {
        try {
            return Optional.of(Json.parse(object.at("/metadata/annotations")
                    .path("kubectl.kubernetes.io/last-applied-configuration")
                    .asString("{}")));
        } catch (JacksonException malformed) {
            return Optional.empty();
        }
    }

    private static String value(JsonNode object) {
        return object.path("spec").path(FIELD).asString("");
    }
}
