package io.kvorum.backups.node;

import io.kvorum.client.volume.ClaimMetadata;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.model.Quantity;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumePaths;
import io.kvorum.restic.job.NodeJob;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A local-path volume, a static one that has opted in, or a replicated one on its owner's node. It is part of the manifest's format.
 *
 * @param object the PersistentVolume as JSON, without the fields that the API server sets
 * @param claimAnnotations see {@link ClaimMetadata}; missing in the manifests of release 1.1
 * @param excluded true if its claim opts out of backups
 */
public record LocalVolume(
        NodeJob.Volume volume,
        String node,
        String object,
        Map<String, String> claimLabels,
        Map<String, String> claimAnnotations,
        boolean excluded,
        Instant created) {
    public static final String NODE = "local.path.provisioner/selected-node";
    public static final String HOST_NAME = "kubernetes.io/hostname";

    /** With {@code false} on a claim, or {@code true} on a static volume. */
    public static final String BACKUP = "kvorum.io/backup";

    public LocalVolume {
        claimAnnotations = Objects.requireNonNullElse(claimAnnotations, Map.of());
    }

    /** Returns empty for another provisioner's volume, and for one that is about to be deleted. */
    public static Optional<LocalVolume> of(JsonNode object) {
        JsonNode metadata = object.path("metadata");
        JsonNode spec = object.path("spec");
        String path =
                spec.path(spec.has("local") ? "local" : "hostPath").path("path").asString("");
        boolean isDiscarded = object.at("/status/phase").asString("").equals("Released")
                && spec.path("persistentVolumeReclaimPolicy").asString("").equals("Delete");
        boolean isMigrationTarget = spec.at("/claimRef/name").asString("").endsWith(ReplicatedVolume.MIGRATING);
        boolean isShared = spec.path("nodeAffinity").findValue("values") == null;
        boolean isStatic = !List.of("rancher.io/local-path", ReplicatedVolume.PROVISIONER)
                .contains(metadata.path("annotations")
                        .path("pv.kubernetes.io/provisioned-by")
                        .asString(""));
        // Without a node affinity, each node has another directory at that path.
        boolean hasOptedIn =
                metadata.path("annotations").path(BACKUP).asString("").equals("true")
                        && !isShared
                        && !spec.path("volumeMode").asString("").equals("Block");
        if (path.isEmpty() || isMigrationTarget || isDiscarded || (isStatic && !hasOptedIn)) {
            return Optional.empty();
        }
        var volume = new NodeJob.Volume(
                metadata.path("name").asString(),
                spec.at("/claimRef/namespace").asString(""),
                spec.at("/claimRef/name").asString(""),
                path,
                isShared,
                Quantity.parse(spec.at("/capacity/storage").asString("0"))
                        .amount()
                        .longValue(),
                isStatic);
        String node = metadata.path("labels").has(ReplicatedVolume.PROVISIONER)
                ? ReplicatedVolume.of(object)
                        .map(found -> found.record().owner().node())
                        .orElse(metadata.path("annotations")
                                .path(ReplicatedVolume.FILL_ON)
                                .asString(""))
                : metadata.path("annotations")
                        .path(NODE)
                        .asString(spec.path("nodeAffinity")
                                .findPath("values")
                                .path(0)
                                .asString(""));
        Instant created = metadata.path("creationTimestamp")
                .stringValueOpt()
                .map(Instant::parse)
                .orElse(Instant.EPOCH);
        return Optional.of(new LocalVolume(
                volume, node, forCreation(object, "PersistentVolume").toString(), Map.of(), Map.of(), false, created));
    }

    /** Returns a copy of an object of the core API group that can be created again. */
    public static ObjectNode forCreation(JsonNode object, String kind) {
        ObjectNode copy = ((ObjectNode) object.deepCopy())
                .retain("metadata", "spec")
                .put("apiVersion", "v1")
                .put("kind", kind);
        copy.withObjectProperty("metadata").retain("name", "namespace", "labels", "annotations");
        return copy;
    }

    public boolean hasCopies() {
        return Path.of(volume.path()).startsWith(VolumePaths.LINKS);
    }

    /** Identifies the data. It is the name of the volume that first had it, before any restore or migration. */
    public String origin() {
        return object.contains(VolumeAnnotations.DATA_ORIGIN)
                ? json().at("/metadata/annotations")
                        .path(VolumeAnnotations.DATA_ORIGIN)
                        .asString(volume.name())
                : volume.name();
    }

    public LocalVolume withOrigin(String origin) {
        ObjectNode changed = json();
        changed.withObject("/metadata/annotations").put(VolumeAnnotations.DATA_ORIGIN, origin);
        return origin.equals(origin())
                ? this
                : new LocalVolume(volume, node, changed.toString(), claimLabels, claimAnnotations, excluded, created);
    }

    public ObjectNode json() {
        return (ObjectNode) JsonMapper.shared().readTree(object);
    }

    public LocalVolume withClaim(Map<String, String> labels, Map<String, String> annotations, boolean isExcluded) {
        return new LocalVolume(volume, node, object, labels, annotations, isExcluded, created);
    }

    public LocalVolume on(String other) {
        return new LocalVolume(volume, other, object, claimLabels, claimAnnotations, excluded, created);
    }
}
