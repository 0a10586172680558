package io.kvorum.snapshots.restore;

import io.kvorum.files.FileDamage;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.OperatorError;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.store.KeyScan;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sets the Ready condition of restored Nodes to Unknown at the first start after a restore or reset. It writes to the store before the
 * API server starts, so no client sees the old conditions and no webhook can reject the change. Unlike a taint, the condition is
 * replaced by the kubelet, also after a rollback. Not thread-safe.
 *
 * <p>The marker file {@code db/replaced-cluster} holds the etcd cluster ID from before the reset, and remains until all Nodes are written.
 * It takes effect when the ID changes, so the reset may be killed at any point.
 */
public final class RestoredNodes {
    private static final Logger LOG = LoggerFactory.getLogger(RestoredNodes.class);

    private final NodeRecord marker;
    private final Path clusterIdFile;

    public RestoredNodes(Path etcdDirectory) {
        this.marker = new NodeRecord(
                NodeFile.REPLACED_CLUSTER,
                etcdDirectory.resolveSibling(NodeFile.REPLACED_CLUSTER.path().getFileName()));
        this.clusterIdFile = etcdDirectory.resolve("cluster-id");
    }

    public void beforeReset() {
        if (!isPending()) {
            marker.write(text(clusterIdFile));
        }
    }

    /** Returns true if a reset has taken effect and the Nodes are not marked yet. */
    public boolean isPending() {
        return marker.exists() && !text(marker.file()).equals(text(clusterIdFile));
    }

    private static String text(Path file) {
        return FileDamage.text(file).orElse("");
    }

    /**
     * Marks the Nodes. Nothing else may write Nodes meanwhile. After a failure, the next start tries again.
     *
     * @param ownNode the Node that this server's kubelet is about to report, whose pods keep their traffic; null for none
     */
    public void mark(Store store, @Nullable String ownNode, String reason, Instant now) {
        try {
            for (KeyValue item : new KeyScan(store, KeyRange.prefix(Key.of(StoredObject.NODES)), store.readBarrier())) {
                ObjectNode node = StoredObject.decode(item.value());
                if (!node.at("/metadata/name").asString("").equals(ownNode) && setUnknown(node, reason, now)) {
                    var put = new Operation.Put(item.key(), StoredObject.encode(node, item.value()));
                    store.txn(new Operation.Txn(List.of(), List.of(put), List.of()));
                }
            }
            cancel();
        } catch (StoreException | UncheckedIOException e) {
            logFailure(e);
        }
    }

    public static boolean isNode(String key) {
        return key.startsWith(StoredObject.NODES);
    }

    /** Edits a stored Node for a drill, which has the site's credentials and so must not know how to reach its kubelets and pods. */
    public static Bytes withoutAddresses(Bytes stored) {
        ObjectNode node = StoredObject.decode(stored);
        if (node.isEmpty()) {
            throw new OperatorError(
                    "a drill cannot remove the addresses from Nodes that are stored encrypted; restore on an isolated network instead");
        }
        node.withObjectProperty("status").remove("addresses");
        ObjectNode annotations = node.withObject("/metadata/annotations");
        annotations.remove(annotations.propertyNames().stream()
                .filter(name -> name.matches("flannel\\..*|.*[-/](ip|ipv6|address|dns|hostname)"))
                .toList());
        return StoredObject.encode(node, stored);
    }

    /** Deletes the marker file. */
    public void cancel() {
        marker.delete();
    }

    private static boolean setUnknown(ObjectNode node, String reason, Instant now) {
        for (JsonNode each : node.at("/status/conditions")) {
            if (each instanceof ObjectNode condition
                    && condition.path("type").asString("").equals("Ready")) {
                condition
                        .put("status", "Unknown")
                        .put(
                                "lastTransitionTime",
                                now.truncatedTo(ChronoUnit.SECONDS).toString())
                        .put("reason", reason)
                        .put("message", "The node has not reported back since the cluster was restored or reset.");
                return true;
            }
        }
        return false;
    }

    private static void logFailure(Exception failure) {
        LOG.atWarn()
                .addKeyValue("reason", failure.getMessage())
                .log(
                        "failed to mark the restored nodes as not ready; delete the Nodes of lost hosts so that their pods are replaced");
    }
}
