package io.kvorum.client.volume;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.Json;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Decides if the data of a deleted volume is kept for its grace period, and describes the volume for its restore. Pure functions. */
public final class KeptVolumes {
    /** {@code false} on a claim or a volume erases the data at once. A value on the volume, which only an administrator writes, prevails. */
    public static final String KEEP = "kvorum.io/keep-deleted";

    /** The StorageClass parameter that sets {@link #KEEP} on new volumes. */
    public static final String PARAMETER = "keepDeleted";

    /** On a replicated volume: the labels that {@link ClaimMetadata} selects, as a JSON object. */
    public static final String CLAIM_LABELS = "kvorum.io/claim-labels";

    /** On a replicated volume: the annotations that {@link ClaimMetadata} selects, as a JSON object. */
    public static final String CLAIM_ANNOTATIONS = "kvorum.io/claim-annotations";

    /** On a volume: its claim had opted out when it was provisioned. It counts only if the claim's last state is unknown. */
    private static final String CLAIM_OPTED_OUT = "kvorum.io/claim-opted-out-of-keeping";

    private KeptVolumes() {}

    /** Returns the annotations for a new volume. */
    public static Map<String, String> annotations(PersistentVolumeClaim claim, StorageClass storageClass) {
        String parameter = Optional.ofNullable(storageClass.getParameters())
                .map(parameters -> parameters.get(PARAMETER))
                .orElse("");
        if (parameter.matches("true|false")) {
            return Map.of(KEEP, parameter);
        }
        return optsOut(claim) ? Map.of(CLAIM_OPTED_OUT, "true") : Map.of();
    }

    /** Returns the volume with its claim's current choice and metadata, for a provisioner that does not see the claim's last state. */
    public static PersistentVolume following(PersistentVolume volume, PersistentVolumeClaim claim) {
        Map<String, String> annotations = new TreeMap<>(volume.getMetadata().getAnnotations());
        annotations.compute(CLAIM_OPTED_OUT, (_, _) -> optsOut(claim) ? "true" : null);
        annotations.put(CLAIM_LABELS, ClaimMetadata.labelsAsJson(claim));
        annotations.put(CLAIM_ANNOTATIONS, ClaimMetadata.annotationsAsJson(claim));
        annotations.remove(CLAIM_LABELS, "{}");
        annotations.remove(CLAIM_ANNOTATIONS, "{}");
        return annotations.equals(volume.getMetadata().getAnnotations())
                ? volume
                : new PersistentVolumeBuilder(volume)
                        .editMetadata()
                        .withAnnotations(annotations)
                        .endMetadata()
                        .build();
    }

    /** Decides for a PersistentVolume as JSON. */
    public static boolean isKept(JsonNode volume, boolean claimOptsOut) {
        return isKept(key -> volume.at("/metadata/annotations").path(key).stringValueOpt(), Optional.of(claimOptsOut));
    }

    /** @param claimOptsOut see {@link #optsOut}; empty if the claim's last state is unknown */
    public static boolean isKept(PersistentVolume volume, Optional<Boolean> claimOptsOut) {
        return isKept(key -> VolumeAnnotations.of(volume, key), claimOptsOut);
    }

    private static boolean isKept(Function<String, Optional<String>> annotations, Optional<Boolean> claimOptsOut) {
        return annotations
                .apply(KEEP)
                .filter(value -> value.matches("true|false"))
                .map(Boolean::parseBoolean)
                .orElseGet(() ->
                        !claimOptsOut.orElse(annotations.apply(CLAIM_OPTED_OUT).isPresent()));
    }

    /** Returns true for a claim with the annotation, and for that of a generic ephemeral volume. */
    public static boolean optsOut(PersistentVolumeClaim claim) {
        boolean isEphemeral = claim.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> "Pod".equals(owner.getKind())
                        && Boolean.TRUE.equals(owner.getController())
                        && claim.getMetadata().getName().startsWith(owner.getName() + "-"));
        return VolumeAnnotations.of(claim, KEEP).map("false"::equals).orElse(isEphemeral);
    }

    /** Returns the fields of a volume that its restore needs, as JSON of about a kilobyte. */
    public static String describe(PersistentVolume volume) {
        ObjectNode object = Json.of(volume).retain("metadata", "spec");
        object.withObjectProperty("metadata")
                .retain("name", "creationTimestamp", "annotations")
                .withObjectProperty("annotations")
                .retain(VolumeAnnotations.PROVISIONED_BY, VolumeAnnotations.DATA_ORIGIN, KEEP);
        ObjectNode spec = object.withObjectProperty("spec");
        spec.retain("accessModes", "capacity", "storageClassName", "local", "hostPath");
        if (!VolumeMatch.requiredNodes(volume).isEmpty()) {
            spec.putObject("nodeAffinity");
        }
        return object.toString();
    }

    /** Describes data of which only the {@link VolumeAnnotations#DATA_ORIGIN} is known. */
    public static String describe(String dataOrigin) {
        ObjectNode object = Json.object();
        object.withObject("/metadata/annotations").put(VolumeAnnotations.DATA_ORIGIN, dataOrigin);
        return object.toString();
    }
}
