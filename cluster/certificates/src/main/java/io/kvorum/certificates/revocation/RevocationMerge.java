package io.kvorum.certificates.revocation;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.RequestRejected;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes the revocations that a restore has undone back to the datastore, and then deletes the restored objects of their hosts. The
 * datastore records the second step as pending, so any server completes it. Has no thread until there is work. Thread-safe.
 */
final class RevocationMerge implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RevocationMerge.class);

    private final RevocationStore records;
    private final NodeRevoker revoker;
    private final NodeNames names;
    private final Map<String, ObjectNode> due = new ConcurrentSkipListMap<>();
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final BackgroundTask task = BackgroundTask.named("revocation-merge")
            .expecting(IOException.class, StoreException.class, RequestRejected.class)
            .build(this::mergeDue);

    RevocationMerge(RevocationStore records, NodeRevoker revoker, NodeNames names) {
        this.records = records;
        this.revoker = revoker;
        this.names = names;
    }

    /** Compares the datastore with the latest revocations that this server knows. */
    void check(Map<String, ObjectNode> stored, Map<String, ObjectNode> latest) {
        latest.forEach((node, document) -> {
            if (!document.equals(stored.get(node)) || document.has(RevocationStore.IS_PENDING)) {
                due.put(node, document);
            }
        });
        if (due.isEmpty()) {
            return;
        }
        if (isStarted.compareAndSet(false, true)) {
            task.start();
        }
        task.wake();
    }

    /** Stores all revocations first, because a webhook can block the deletion of a pod. */
    private void mergeDue() throws IOException {
        List<Map.Entry<String, ObjectNode>> work = List.copyOf(due.entrySet());
        for (Map.Entry<String, ObjectNode> each : work) {
            if (records.reinstate(each.getKey(), each.getValue())) {
                LOG.atWarn()
                        .addKeyValue("node", each.getKey())
                        .log("reinstated a revocation that a restore had undone");
            }
        }
        for (Map.Entry<String, ObjectNode> each : work) {
            String node = each.getKey();
            if (records.isPending(node)) {
                if (!revoker.isServer(node)) {
                    names.forgetHolder(node);
                    revoker.removeRestoredHost(node);
                }
                records.amend(node, document -> document.remove(RevocationStore.IS_PENDING));
            }
            due.remove(node, each.getValue());
        }
    }

    @Override
    public void close() {
        task.cancel();
    }
}
