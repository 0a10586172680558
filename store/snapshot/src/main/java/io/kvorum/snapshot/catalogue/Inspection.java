package io.kvorum.snapshot.catalogue;

import io.kvorum.model.Bytes;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.storage.RevisionKey;
import io.kvorum.snapshot.EtcdBucket;
import io.kvorum.snapshot.SnapshotFile;
import io.kvorum.snapshot.SnapshotMeta;
import io.kvorum.snapshot.SnapshotStatus;
import io.kvorum.snapshot.bbolt.SnapshotDamaged;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A summary of what a snapshot would restore.
 *
 * @param clusterUid the UID of the kube-system namespace, which identifies the cluster; empty if there is none
 * @param objects the number of live Kubernetes objects, by kind
 * @param otherKeys the number of live keys that are not Kubernetes objects
 * @param nodes the names of up to 1,000 nodes
 * @param bootstrap the cluster's CAs, encrypted with a token, by entry name
 * @param isComplete whether all keys could be deduplicated; if not, the object counts are too high
 */
public record Inspection(
        SnapshotStatus status,
        SnapshotMeta facts,
        String clusterUid,
        SortedMap<String, Long> objects,
        long otherKeys,
        List<String> nodes,
        SortedMap<String, Bytes> bootstrap,
        long leases,
        boolean isComplete) {
    private static final int MAX_NODES = 1000;
    private static final int MAX_KINDS = 10_000;
    /** The label for kinds beyond the limit. */
    private static final String OTHER_KINDS = "other kinds";

    public static final String SYSTEM_NAMESPACE = "/registry/namespaces/kube-system";

    private static final Bytes SYSTEM_NAMESPACE_KEY = Bytes.utf8(SYSTEM_NAMESPACE);
    /** Matches the UID in both JSON and protobuf; a Namespace object contains no other UUID. */
    private static final Pattern UID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    private static final Bytes BOOTSTRAP = Bytes.utf8("/bootstrap/");
    /** The maximum number of bootstrap entries. There is one entry for each valid token, and their values are held in memory. */
    private static final int MAX_BOOTSTRAP = 16;

    public Inspection {
        objects = Collections.unmodifiableSortedMap(new TreeMap<>(objects));
        nodes = List.copyOf(nodes);
        bootstrap = Collections.unmodifiableSortedMap(new TreeMap<>(bootstrap));
    }

    /**
     * Reads the whole file and verifies its checksum, its pages and each record.
     *
     * @throws SnapshotDamaged if a check fails
     */
    public static Inspection of(Path file) {
        try (SnapshotFile snapshot = SnapshotFile.open(file)) {
            return of(snapshot);
        }
    }

    /** Returns the UID of a stored Namespace; empty if it is encrypted. */
    public static Optional<String> uidOf(Bytes namespace) {
        return Optional.of(UID.matcher(namespace.utf8())).filter(Matcher::find).map(Matcher::group);
    }

    static Inspection of(SnapshotFile snapshot) {
        var tally = new Tally();
        SnapshotStatus status = snapshot.status(tally::add);
        long[] leases = {0};
        snapshot.scan(EtcdBucket.LEASE, (id, lease) -> leases[0]++);
        return new Inspection(
                status,
                snapshot.facts(),
                tally.clusterUid,
                tally.objects,
                tally.otherKeys,
                List.copyOf(tally.nodes),
                tally.bootstrap,
                leases[0],
                !tally.alive.isFull());
    }

    /** The total number of objects. */
    public long objectCount() {
        return sum(objects);
    }

    DataVersion data(boolean isStale) {
        return new DataVersion(clusterUid, status.revision().value(), isStale, objects.isEmpty());
    }

    static long sum(SortedMap<String, Long> objects) {
        return objects.values().stream().mapToLong(Long::longValue).sum();
    }

    /** Counts objects during a scan of the history. */
    private static final class Tally {
        private final SeenKeys alive = new SeenKeys();
        private final SortedMap<String, Long> objects = new TreeMap<>();
        private long otherKeys;
        private String clusterUid = "";
        private final SortedSet<String> nodes = new TreeSet<>();
        private final SortedMap<String, Bytes> bootstrap = new TreeMap<>();

        void add(RevisionKey at, boolean isDeletion, KeyValue record) {
            Bytes key = record.key().bytes();
            if (!isDeletion && key.equals(SYSTEM_NAMESPACE_KEY)) {
                clusterUid = uidOf(record.value()).orElse(clusterUid);
            }
            if (key.startsWith(BOOTSTRAP)) {
                seal(key.slice(BOOTSTRAP.length(), key.length()).utf8(), isDeletion, record.value());
            }
            if (isDeletion ? alive.remove(key) : alive.add(key)) {
                count(key.utf8(), isDeletion ? -1 : 1);
            }
        }

        /** Copies the value, because a slice would retain its whole page. */
        private void seal(String name, boolean isDeletion, Bytes sealed) {
            if (isDeletion) {
                bootstrap.remove(name);
            } else if (bootstrap.containsKey(name) || bootstrap.size() < MAX_BOOTSTRAP) {
                bootstrap.put(name, Bytes.wrap(sealed.toByteArray()));
            }
        }

        private void count(String key, long change) {
            ObjectKind.of(key).ifPresentOrElse(kind -> ofKind(kind, change), () -> otherKeys += change);
            remember(key, ObjectKind.NODE_KEYS, nodes, change);
        }

        private void ofKind(String kind, long change) {
            objects.merge(
                    objects.containsKey(kind) || objects.size() < MAX_KINDS ? kind : OTHER_KINDS, change, Long::sum);
            objects.remove(kind, 0L);
        }

        private static void remember(String key, String prefix, SortedSet<String> names, long change) {
            if (key.startsWith(prefix)) {
                String name = key.substring(prefix.length());
                if (change < 0) {
                    names.remove(name);
                } else if (names.size() < MAX_NODES) {
                    names.add(name);
                }
            }
        }
    }
}
