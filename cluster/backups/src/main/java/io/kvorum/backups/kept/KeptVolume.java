package io.kvorum.backups.kept;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.client.volume.ClaimMetadata;
import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.model.Sha256;
import io.kvorum.nodestate.replaced.KeptItem;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.PreviousDatastores;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumePaths;
import io.kvorum.restic.BackupFailed;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * An entry of a node's kept data.
 *
 * @param source the volume that it was. A node is not trusted, so this is built from a few of the fields that it reports, and is bound to
 *     that node unless a trusted node reports a shared file system.
 */
public record KeptVolume(String id, String node, boolean isTrusted, KeptItem item, LocalVolume source) {
    /** Begins each ID. No backup has a name of this form, because that ends with a hyphen and a time. */
    private static final String PREFIX = "kept.";

    private static final long DEFAULT_CAPACITY_BYTES = 1L << 30;

    public static boolean isId(String name) {
        return name.matches("kept\\.[0-9a-f]{10}");
    }

    /** @throws RuntimeException if the node's description is invalid */
    public static KeptVolume of(String node, boolean isTrusted, KeptItem item) {
        JsonNode described = JsonMapper.shared().readTree(item.origin().detail(Origin.VOLUME));
        boolean isShared = isTrusted
                && item.origin().kind() != Origin.Kind.REPLICATED_COPY
                && described.has("spec")
                && !described.path("spec").has("nodeAffinity");
        String id = PREFIX + Sha256.hex((isShared ? "" : node) + item.path()).substring(0, 10);
        ObjectNode object = JsonMapper.shared().createObjectNode();
        ObjectNode metadata = object.putObject("metadata")
                .put("name", described.at("/metadata/name").asString(id))
                .put(
                        "creationTimestamp",
                        described
                                .at("/metadata/creationTimestamp")
                                .asString(item.time().toString()));
        ObjectNode annotations = metadata.putObject("annotations");
        for (String key : List.of(VolumeAnnotations.DATA_ORIGIN, KeptVolumes.KEEP)) {
            described
                    .at("/metadata/annotations")
                    .path(key)
                    .stringValueOpt()
                    .ifPresent(value -> annotations.put(key, value));
        }
        ObjectNode spec = commonSpec(described.path("spec"), item);
        object.set("spec", spec);
        if (item.origin().kind() == Origin.Kind.REPLICATED_COPY) {
            metadata.putObject("labels").put(ReplicatedVolume.PROVISIONER, "true");
            annotations.put(VolumeAnnotations.PROVISIONED_BY, ReplicatedVolume.PROVISIONER);
            spec.putObject("local").put("path", VolumePaths.data(id).toString());
            require(spec, "kubernetes.io/os", "linux");
        } else {
            annotations
                    .put(VolumeAnnotations.PROVISIONED_BY, "rancher.io/local-path")
                    .put(LocalVolume.NODE, node);
            // The top of the storage path is on the entry's disk, and in no tenant's directory.
            String path =
                    Path.of(item.path()).resolve("../../" + id).normalize().toString();
            if (described.path("spec").has("hostPath")) {
                spec.putObject("hostPath").put("path", path).put("type", isShared ? "Directory" : "DirectoryOrCreate");
            } else {
                spec.putObject("local").put("path", path);
            }
            if (!isShared) {
                require(spec, LocalVolume.HOST_NAME, node);
            }
        }
        return new KeptVolume(
                id,
                node,
                isTrusted,
                item,
                LocalVolume.of(object)
                        .orElseThrow()
                        .withClaim(
                                strings(item, Origin.CLAIM_LABELS),
                                ClaimMetadata.annotations(strings(item, Origin.CLAIM_ANNOTATIONS)),
                                false)
                        .on(node));
    }

    private static Map<String, String> strings(KeptItem item, String detail) {
        Map<String, String> entries = new TreeMap<>();
        JsonMapper.shared()
                .readTree(item.origin().detail(detail))
                .forEachEntry((key, value) -> entries.put(key, value.asString("")));
        return entries;
    }

    /** The defaults are for data without a description, such as the data that a restore has replaced. */
    private static ObjectNode commonSpec(JsonNode described, KeptItem item) {
        ObjectNode spec = JsonMapper.shared()
                .createObjectNode()
                .put("persistentVolumeReclaimPolicy", "Delete")
                .put("volumeMode", "Filesystem")
                .put(
                        "storageClassName",
                        described
                                .path("storageClassName")
                                .asString(
                                        item.origin().kind() == Origin.Kind.REPLICATED_COPY
                                                ? ReplicatedVolume.CLASS
                                                : "local-path"));
        spec.putObject("capacity")
                .put(
                        "storage",
                        described
                                .at("/capacity/storage")
                                .asString(Long.toString(Math.max(DEFAULT_CAPACITY_BYTES, 2 * item.bytes()))));
        if (described.path("accessModes").isArray()) {
            spec.set("accessModes", described.path("accessModes"));
        } else {
            spec.putArray("accessModes").add("ReadWriteOnce");
        }
        String subject = item.origin().subject();
        spec.putObject("claimRef")
                .put("namespace", item.origin().namespace())
                .put("name", subject.substring(subject.indexOf('/') + 1));
        return spec;
    }

    private static void require(ObjectNode spec, String label, String value) {
        spec.withObject("/nodeAffinity/required")
                .putArray("nodeSelectorTerms")
                .addObject()
                .putArray("matchExpressions")
                .addObject()
                .put("key", label)
                .put("operator", "In")
                .putArray("values")
                .add(value);
    }

    /** Returns true if it has the files of a whole volume. */
    public boolean isRestorable() {
        return wasDeleted() || item.origin().kind() == Origin.Kind.REPLACED_VOLUME;
    }

    public boolean wasDeleted() {
        return item.origin().kind() == Origin.Kind.DELETED_VOLUME
                || item.origin().kind() == Origin.Kind.REPLICATED_COPY;
    }

    public boolean isOutdated() {
        return item.origin().detail(Origin.OUTDATED).equals("true");
    }

    private String kind() {
        return (isOutdated() ? "outdated " : "")
                + item.origin().kind().name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    public String summary() {
        return "%s (%s on %s, %d KiB, %s)"
                .formatted(id, kind(), node, item.bytes() >> 10, item.time().truncatedTo(ChronoUnit.SECONDS));
    }

    /** Returns a row of {@code k3s backup list --deleted}. It has no {@code hoursLeft} if the data does not expire. */
    public ObjectNode describe() {
        ObjectNode row = JsonMapper.shared()
                .createObjectNode()
                .put("name", id)
                .put("claim", BackupFailed.oneLine(item.origin().subject()))
                .put("kind", kind())
                .put("node", node)
                .put("path", BackupFailed.oneLine(item.path()))
                .put("time", item.time().truncatedTo(ChronoUnit.SECONDS).toString())
                .put("bytes", item.bytes());
        return item.origin().detail(PreviousDatastores.PERMANENT).equals("true")
                ? row
                : row.put("hoursLeft", Math.max(0, ReplacedData.HOURS - item.hours()));
    }
}
