package io.kvorum.engine.entry;

import io.kvorum.model.Bytes;
import io.kvorum.mvcc.Applied;
import io.kvorum.mvcc.Command;
import io.kvorum.mvcc.Operation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Recognizes the periodic writes of an idle Kubernetes cluster, whose flush to the database file may be delayed for longer. */
public final class HeartbeatWrites {
    /** The key prefixes of the periodic writes: kubelets and leader elections renew Leases, and kubelets resend their Node's status. */
    private static final List<Bytes> PREFIXES =
            List.of(Bytes.utf8("/registry/leases/"), Bytes.utf8("/registry/minions/"));

    private static final Bytes NODE_LEASES = Bytes.utf8("/registry/leases/kube-node-lease/");

    private HeartbeatWrites() {}

    /** Returns true if the command only writes a node's Lease, for which no user waits. */
    public static boolean isNodeLease(Command command) {
        return command instanceof Command.Transact transact
                && transact.txn().success().size() == 1
                && transact.txn().success().getFirst() instanceof Operation.Put put
                && put.key().bytes().startsWith(NODE_LEASES);
    }

    public static boolean includes(Command command, @Nullable Applied applied) {
        if (command instanceof Command.Transact) {
            return applied == null
                    || applied.events().stream()
                            .map(event -> event.now())
                            .allMatch(now -> now.version() > 1
                                    && PREFIXES.stream().anyMatch(now.key().bytes()::startsWith));
        }
        return command instanceof Command.LeaseCheckpoint || command instanceof Command.Compact;
    }
}
