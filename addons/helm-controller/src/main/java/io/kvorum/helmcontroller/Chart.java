package io.kvorum.helmcontroller;

import io.kvorum.client.Json;
import io.kvorum.client.ObjectKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The desired state of a release: a HelmChart combined with the HelmChartConfig of the same name.
 *
 * @param object the HelmChart as JSON
 * @param config the HelmChartConfig's {@code spec}; a missing node if there is none
 * @param failurePolicy the policy that a user has set in either object; empty for none
 */
record Chart(ObjectKey key, JsonNode object, JsonNode config, String failurePolicy) {
    private static final String FINALIZER = "wrangler.cattle.io/on-helm-chart-remove";
    private static final String MANAGED_BY = "helmcharts.cattle.io/managed-by";
    private static final String MANAGER = "helm-controller";
    private static final String UNMANAGED = "helmcharts.helm.cattle.io/unmanaged";
    /** Set after the first successful Job, because the release's own history can be lost. */
    private static final String DEPLOYED = "kvorum.io/deployed";

    /** A Secret that supplies chart values. */
    record ValuesSecret(String name, List<String> keys, boolean isOptional) {}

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

    /** Returns the name in a reference field such as {@code authSecret}. */
    Optional<String> reference(String field) {
        return Optional.of(spec().path(field).path("name").asString("")).filter(name -> !name.isEmpty());
    }

    String targetNamespace() {
        String target = text("targetNamespace");
        return target.isEmpty() ? key.namespace() : target;
    }

    /** Returns the setting for Helm's server-side apply; empty to keep the setting that was used at installation. */
    Optional<String> serverSide() {
        return configured("serverSide").filter(text -> !text.equals("auto"));
    }

    Optional<Boolean> forceConflicts() {
        return configured("forceConflicts").map(Boolean::parseBoolean);
    }

    /** Returns a field that both the HelmChart and the HelmChartConfig have; the HelmChartConfig takes precedence. */
    private Optional<String> configured(String field) {
        return Stream.of(config, spec())
                .map(each -> each.path(field).asString(""))
                .filter(text -> !text.isEmpty())
                .findFirst();
    }

    /** Returns true if a failed release is left as it is. */
    boolean isLeftToPeople() {
        return failurePolicy.equals("abort");
    }

    /** @param spec the spec of the HelmChart or of the HelmChartConfig */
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

    /** Returns true if another controller or a user manages the release. */
    boolean isUnmanaged() {
        JsonNode annotations = metadata().path("annotations");
        return annotations.has(UNMANAGED)
                || !annotations.path(MANAGED_BY).asString(MANAGER).equals(MANAGER);
    }

    boolean wasDeployed() {
        return metadata().path("annotations").has(DEPLOYED);
    }

    /** A merge patch after which {@link #wasDeployed} is true. */
    static String markDeployed() {
        return "{\"metadata\":{\"annotations\":{\"%s\":\"true\"}}}".formatted(DEPLOYED);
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

    /** A merge patch that adds the finalizer, which keeps the object until its release is uninstalled. */
    String hold() {
        return finalizersPatch(
                Stream.concat(finalizers().stream(), Stream.of(FINALIZER)).toList(), MANAGER);
    }

    /** A merge patch that removes the finalizer. */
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
