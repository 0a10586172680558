package io.kvorum.certificates.revocation;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The latest revocation of each node name that this server has seen. It is a file outside the datastore, so that no kind of restore
 * undoes it. It is kept per cluster, because a host can restore another cluster whose nodes have the same names. Thread-safe.
 */
public final class RevocationRecord {
    private final NodeRecord file;
    private final ObjectNode clusters;

    public RevocationRecord(Path serverDirectory) {
        this.file = NodeRecord.inServer(serverDirectory, NodeFile.REVOKED_NODES);
        this.clusters = parse(file.read().orElse(""));
    }

    private static ObjectNode parse(String text) {
        ObjectNode empty = JsonMapper.shared().createObjectNode();
        try {
            return JsonMapper.shared().readTree(text) instanceof ObjectNode document ? document : empty;
        } catch (JacksonException _) {
            return empty;
        }
    }

    /** Adds a datastore's revocations durably, and returns the latest one of each name in its cluster. */
    public synchronized SortedMap<String, ObjectNode> merge(StoredRevocations stored) {
        SortedMap<String, ObjectNode> latest = new TreeMap<>(stored.documents());
        clusters.path(stored.cluster()).forEachEntry((node, value) -> {
            ObjectNode found = latest.get(node);
            if (value instanceof ObjectNode recorded && (found == null || RevocationStore.isLater(recorded, found))) {
                latest.put(node, recorded.deepCopy());
            }
        });
        if (!latest.isEmpty()) {
            clusters.putObject(stored.cluster()).setAll(latest);
            file.update(clusters.toString());
        }
        return latest;
    }

    /** Returns the highest sequence number of the name in any cluster. */
    synchronized long sequence(String node) {
        return clusters.valueStream()
                .mapToLong(cluster -> RevocationStore.sequence(cluster.path(node)))
                .max()
                .orElse(0);
    }
}
