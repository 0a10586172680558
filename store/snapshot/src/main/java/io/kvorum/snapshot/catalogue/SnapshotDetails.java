package io.kvorum.snapshot.catalogue;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The metadata recorded when a snapshot is saved, stored in a small file next to it.
 *
 * @param hash as shown by etcdctl
 * @param tokenHash identifies the token that decrypts the cluster's CAs in the snapshot; empty if unknown
 * @param objects the number of live Kubernetes objects, by kind
 * @param data empty if the file does not record it
 */
public record SnapshotDetails(
        String node,
        Instant takenAt,
        long revision,
        String hash,
        long entries,
        long uncompressedBytes,
        String tokenHash,
        SortedMap<String, Long> objects,
        Optional<DataVersion> data) {
    private static final ObjectMapper JSON = JsonMapper.builder().build();

    public SnapshotDetails {
        objects = Collections.unmodifiableSortedMap(new TreeMap<>(objects));
    }

    /** The total number of objects. */
    public long objectCount() {
        return Inspection.sum(objects);
    }

    static SnapshotDetails of(String node, Instant takenAt, String tokenHash, Inspection seen, boolean isStale) {
        return new SnapshotDetails(
                node,
                takenAt,
                seen.status().revision().value(),
                seen.status().hashText(),
                seen.status().totalKeys(),
                seen.status().totalBytes(),
                tokenHash,
                seen.objects(),
                Optional.of(seen.data(isStale)));
    }

    String toJson() {
        ObjectNode tree = JSON.createObjectNode();
        tree.put("node", node);
        tree.put("takenAt", takenAt.toString());
        tree.put("revision", revision);
        tree.put("hash", hash);
        tree.put("entries", entries);
        tree.put("uncompressedBytes", uncompressedBytes);
        tree.put("tokenHash", tokenHash);
        data.ifPresent(known -> tree.put("cluster", known.cluster()).put("stale", known.isStale()));
        ObjectNode kinds = tree.putObject("objects");
        objects.forEach(kinds::put);
        return JSON.writeValueAsString(tree) + "\n";
    }

    /** Parses the metadata. Returns empty if the text is not Kvorum's metadata; the snapshot is then still usable. */
    static Optional<SnapshotDetails> parse(String json) {
        try {
            var tree = JSON.readTree(json);
            SortedMap<String, Long> objects = new TreeMap<>();
            tree.path("objects")
                    .properties()
                    .forEach(each -> objects.put(each.getKey(), each.getValue().asLong()));
            return Optional.of(new SnapshotDetails(
                    tree.path("node").asString(),
                    Instant.parse(tree.path("takenAt").asString()),
                    tree.path("revision").asLong(),
                    tree.path("hash").asString(),
                    tree.path("entries").asLong(),
                    tree.path("uncompressedBytes").asLong(),
                    tree.path("tokenHash").asString(),
                    objects,
                    tree.optional("cluster")
                            .map(cluster -> new DataVersion(
                                    cluster.asString(),
                                    tree.path("revision").asLong(),
                                    tree.path("stale").asBoolean(false),
                                    objects.isEmpty()))));
        } catch (JacksonException | DateTimeException e) {
            return Optional.empty();
        }
    }
}
