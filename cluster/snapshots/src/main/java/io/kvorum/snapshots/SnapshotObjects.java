package io.kvorum.snapshots;

import io.kvorum.snapshot.catalogue.NamedSnapshot;
import io.kvorum.snapshot.catalogue.SavedSnapshot;
import io.kvorum.snapshot.catalogue.SnapshotDetails;
import io.kvorum.snapshot.s3.BucketSnapshot;
import io.kvorum.snapshot.s3.S3Settings;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Builds K3s's {@code ETCDSnapshotFile} objects ({@code k3s.cattle.io/v1}). Stateless. */
public final class SnapshotObjects {
    private static final String VERSION = "k3s.cattle.io/v1";
    static final String TOKEN_HASH = "etcd.k3s.cattle.io/snapshot-token-hash";
    static final String STORAGE_NODE = "etcd.k3s.cattle.io/snapshot-storage-node";

    static final String LOCAL = "local";
    static final String BUCKET = "s3";

    private SnapshotObjects() {}

    static ObjectNode list(List<SavedSnapshot> snapshots, List<BucketSnapshot> copies, String node) {
        ObjectNode list = JsonMapper.shared().createObjectNode();
        list.put("apiVersion", VERSION).put("kind", "ETCDSnapshotFileList");
        list.putObject("metadata");
        var items = list.putArray("items");
        snapshots.forEach(each -> items.add(of(each, node)));
        copies.forEach(each -> items.add(of(each)));
        return list;
    }

    /** The object for a failed snapshot, with the reason. */
    static ObjectNode of(FailedSnapshot failed, String thisNode, String storage) {
        ObjectNode object = JsonMapper.shared().createObjectNode();
        object.put("apiVersion", VERSION).put("kind", "ETCDSnapshotFile");
        object.putObject("metadata")
                .put("name", objectName(storage, failed.name(), "failed:" + failed.name()))
                .putObject("labels")
                .put(STORAGE_NODE, storage.equals(LOCAL) ? thisNode : storage);
        object.putObject("spec").put("location", "").put("nodeName", thisNode).put("snapshotName", failed.name());
        String time = failed.at().truncatedTo(ChronoUnit.SECONDS).toString();
        ObjectNode status = object.putObject("status");
        status.put("creationTime", time).put("readyToUse", false);
        status.putObject("error").put("message", failed.reason()).put("time", time);
        return object;
    }

    /** Returns the object for a snapshot in S3. As in K3s, its node name is s3. */
    static ObjectNode of(BucketSnapshot copy) {
        String time = copy.createdAt().truncatedTo(ChronoUnit.SECONDS).toString();
        ObjectNode object = JsonMapper.shared().createObjectNode();
        object.put("apiVersion", VERSION).put("kind", "ETCDSnapshotFile");
        ObjectNode metadata = object.putObject("metadata")
                .put("name", objectName(BUCKET, copy.name().text(), copy.location()));
        metadata.put("creationTimestamp", time);
        metadata.putObject("labels").put(STORAGE_NODE, BUCKET);
        if (!copy.tokenHash().isEmpty()) {
            metadata.putObject("annotations").put(TOKEN_HASH, copy.tokenHash());
        }
        object.putObject("spec")
                .put("location", copy.location())
                .put("nodeName", BUCKET)
                .put("snapshotName", copy.name().text())
                .set("s3", place(copy.bucket()));
        markIfStale(copy, object);
        object.putObject("status")
                .put("creationTime", time)
                .put("readyToUse", true)
                .put("size", Long.toString(copy.sizeBytes()));
        return object;
    }

    /** Returns the bucket's settings as JSON. Omits empty and false fields, as K3s does. */
    private static ObjectNode place(S3Settings bucket) {
        ObjectNode place = JsonMapper.shared().createObjectNode();
        place.put("endpoint", bucket.connection().endpoint());
        place.put("bucket", bucket.place().bucket());
        place.put("region", bucket.place().region());
        if (!bucket.place().folder().isEmpty()) {
            place.put("prefix", bucket.place().folder());
        }
        if (bucket.connection().isUnverified()) {
            place.put("skipSSLVerify", true);
        }
        if (bucket.connection().isPlain()) {
            place.put("insecure", true);
        }
        return place;
    }

    static ObjectNode of(SavedSnapshot snapshot, String thisNode) {
        String name = snapshot.name().text();
        String node = snapshot.particulars().map(SnapshotDetails::node).orElse(thisNode);
        ObjectNode object = JsonMapper.shared().createObjectNode();
        object.put("apiVersion", VERSION).put("kind", "ETCDSnapshotFile");
        ObjectNode metadata = object.putObject("metadata").put("name", objectName(LOCAL, name, snapshot.location()));
        metadata.put("creationTimestamp", time(snapshot));
        metadata.putObject("labels").put(STORAGE_NODE, thisNode);
        snapshot.particulars()
                .map(SnapshotDetails::tokenHash)
                .filter(hash -> !hash.isEmpty())
                .ifPresent(hash -> metadata.putObject("annotations").put(TOKEN_HASH, hash));
        ObjectNode spec = object.putObject("spec")
                .put("location", snapshot.location())
                .put("nodeName", node)
                .put("snapshotName", name);
        snapshot.particulars().ifPresent(known -> metadata(known, spec.putObject("metadata")));
        markIfStale(snapshot, object);
        object.putObject("status")
                .put("creationTime", time(snapshot))
                .put("readyToUse", true)
                .put("size", Long.toString(snapshot.sizeBytes()));
        return object;
    }

    private static void markIfStale(NamedSnapshot snapshot, ObjectNode object) {
        if (snapshot.isStale()) {
            object.withObject("/spec/metadata").put("stale", "true");
        }
    }

    /** Returns the warning for the user if the object describes a stale snapshot. */
    public static Optional<String> warning(JsonNode object) {
        return object.at("/spec/metadata")
                .optional("stale")
                .map(_ -> NamedSnapshot.staleWarning(
                        object.at("/spec/snapshotName").asString("")));
    }

    private static void metadata(SnapshotDetails known, ObjectNode into) {
        into.put("revision", Long.toString(known.revision()));
        into.put("hash", known.hash());
        into.put("entries", Long.toString(known.entries()));
        into.put("objects", Long.toString(known.objectCount()));
    }

    private static String time(SavedSnapshot snapshot) {
        return snapshot.createdAt().truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** Returns the object name in K3s's format: the storage, the snapshot's name, and a few digits that distinguish equal names. */
    private static String objectName(String storage, String name, String location) {
        var sum = new CRC32();
        sum.update(location.getBytes(StandardCharsets.UTF_8));
        String digits = HexFormat.of().toHexDigits((int) sum.getValue()).substring(0, 6);
        return "%s-%s-%s".formatted(storage, name, digits).toLowerCase(java.util.Locale.ROOT);
    }
}
