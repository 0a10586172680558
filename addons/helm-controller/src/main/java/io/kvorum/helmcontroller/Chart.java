package io.kvorum.helmcontroller;

import io.kvorum.client.Json;
import io.kvorum.client.ObjectKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * What a HelmChart and the HelmChartConfig of its name ask for.
 *
 * @param object the HelmChart as it is sent
 * @param config the configuration's {@code spec}; missing without one
 */
record Chart(ObjectKey key, JsonNode object, JsonNode config) {
    private static final String FINALIZER = "wrangler.cattle.io/on-helm-chart-remove";
    private static final String MANAGED_BY = "helmcharts.cattle.io/managed-by";
    private static final String MANAGER = "helm-controller";
    private static final String UNMANAGED = "helmcharts.helm.cattle.io/unmanaged";

    /** Those whose values a chart gets. */
    record ValuesSecret(String name, List<String> keys, boolean isOptional) {}

    static Chart of(HelmChart chart, Optional<HelmChartConfig> config) {
        return new Chart(
                ObjectKey.of(chart),
                Json.of(chart),
                config.map(found -> Json.of(found).path("spec"))
                        .orElseGet(() -> Json.object().path("spec")));
    }

    String name() {
        return key.name();
    }

    String uid() {
        return metadata().path("uid").asString("");
    }

    private JsonNode metadata() {
        return object.path("metadata");
    }

    JsonNode spec() {
        return object.path("spec");
    }

    String text(String field) {
        return spec().path(field).asString("");
    }

    boolean is(String field) {
        return spec().path(field).asBoolean(false);
    }

    /** The name in a reference such as {@code authSecret}. */
    Optional<String> reference(String field) {
        return Optional.of(spec().path(field).path("name").asString("")).filter(name -> !name.isEmpty());
    }

    String targetNamespace() {
        String target = text("targetNamespace");
        return target.isEmpty() ? key.namespace() : target;
    }

    String failurePolicy() {
        return configured("failurePolicy").orElse("reinstall");
    }

    /** Whether Helm leaves it to the server to merge fields; empty where that stays as it was at the installation. */
    Optional<String> serverSide() {
        return configured("serverSide").filter(text -> !text.equals("auto"));
    }

    boolean forcesConflicts() {
        return configured("forceConflicts").map(Boolean::parseBoolean).orElse(false);
    }

    /** Of a field that both have, and where the configuration goes before the HelmChart. */
    private Optional<String> configured(String field) {
        return Stream.of(config, spec())
                .map(each -> each.path(field).asString(""))
                .filter(text -> !text.isEmpty())
                .findFirst();
    }

    /** Whether a release that failed stays as it is. */
    boolean isLeftToPeople() {
        return failurePolicy().equals("abort");
    }

    /** Of one of the two specs. */
    static List<ValuesSecret> valuesSecrets(JsonNode spec) {
        return spec.path("valuesSecrets")
                .valueStream()
                .map(each -> new ValuesSecret(
                        each.path("name").asString(""),
                        each.path("keys")
                                .valueStream()
                                .map(key -> key.asString(""))
                                .toList(),
                        each.path("ignoreUpdates").asBoolean(false)))
                .filter(each -> !each.keys().isEmpty())
                .toList();
    }

    /** Whether another controller, or a person, looks after the release. */
    boolean isUnmanaged() {
        JsonNode annotations = metadata().path("annotations");
        return annotations.has(UNMANAGED)
                || !annotations.path(MANAGED_BY).asString(MANAGER).equals(MANAGER);
    }

    boolean isDeleted() {
        return metadata().has("deletionTimestamp");
    }

    boolean isHeld() {
        return finalizers().contains(FINALIZER);
    }

    private List<String> finalizers() {
        return metadata()
                .path("finalizers")
                .valueStream()
                .map(each -> each.asString(""))
                .toList();
    }

    /** A merge patch by which the object stays until its release is gone. */
    String hold() {
        return finalizersPatch(
                Stream.concat(finalizers().stream(), Stream.of(FINALIZER)).toList(), MANAGER);
    }

    /** A merge patch that lets the object go. */
    String release() {
        return finalizersPatch(
                finalizers().stream().filter(each -> !each.equals(FINALIZER)).toList(), null);
    }

    private String finalizersPatch(List<String> finalizers, @Nullable String manager) {
        var patch = Json.object();
        var metadata = patch.putObject("metadata")
                .put("resourceVersion", metadata().path("resourceVersion").asString(""));
        finalizers.forEach(metadata.putArray("finalizers")::add);
        if (manager != null) {
            metadata.putObject("annotations").put(MANAGED_BY, manager);
        }
        return patch.toString();
    }
}
