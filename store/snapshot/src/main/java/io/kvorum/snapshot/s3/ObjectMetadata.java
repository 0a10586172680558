package io.kvorum.snapshot.s3;

import io.kvorum.snapshot.catalogue.DataVersion;
import io.kvorum.snapshot.catalogue.SnapshotDetails;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The metadata of a snapshot's object in S3.
 *
 * @param tokenHash the hash of the server token that decrypts the snapshot; empty if it is not available
 * @param data empty if the object does not record it, as in uploads of K3s
 */
public record ObjectMetadata(String tokenHash, Optional<DataVersion> data) {
    public static final ObjectMetadata NONE = new ObjectMetadata("", Optional.empty());

    private static final String NODE = "k3s-node-name";
    private static final String TOKEN_HASH = "k3s-token-hash";
    private static final String CLUSTER = "kvorum-cluster";
    private static final String REVISION = "kvorum-revision";
    private static final String STALE = "kvorum-stale";
    private static final String EMPTY = "kvorum-empty";

    static Map<String, String> headers(SnapshotDetails details) {
        Map<String, String> headers = new TreeMap<>();
        headers.put(NODE, details.node());
        headers.put(TOKEN_HASH, details.tokenHash());
        details.data().ifPresent(data -> {
            headers.put(CLUSTER, data.cluster());
            headers.put(REVISION, Long.toString(data.revision()));
            headers.put(STALE, Boolean.toString(data.isStale()));
            headers.put(EMPTY, Boolean.toString(data.isEmpty()));
        });
        headers.values().removeIf(String::isEmpty);
        return headers;
    }

    static ObjectMetadata parse(Map<String, String> received) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(received);
        return new ObjectMetadata(
                headers.getOrDefault(TOKEN_HASH, ""),
                revision(headers)
                        .map(revision -> new DataVersion(
                                headers.getOrDefault(CLUSTER, ""),
                                revision,
                                Boolean.parseBoolean(headers.get(STALE)),
                                Boolean.parseBoolean(headers.get(EMPTY)))));
    }

    private static Optional<Long> revision(Map<String, String> headers) {
        try {
            return Optional.ofNullable(headers.get(REVISION)).map(Long::valueOf);
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }
}
