package io.kvorum.server.store;

import io.kvorum.membership.ClusterMembership;
import io.kvorum.raft.MemberDamaged;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.store.Store;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.ServerComponent;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Optional;
import java.util.function.Supplier;

/** A server's datastore, with all behaviour that depends on its kind. Started by one thread. */
public interface ServerStore {
    /**
     * Stores the keys, certificates and tokens on this host, taking them from the cluster if it exists.
     *
     * @throws io.kvorum.model.OperatorError if the cluster rejects this server
     */
    ServerFiles prepare() throws InterruptedException;

    /**
     * Opens the datastore, and returns when it serves at least reads.
     *
     * @throws io.kvorum.model.OperatorError if the datastore cannot be opened
     */
    ClusterMembership open(ServerFiles files) throws InterruptedException;

    /** Returns the store. Call it only after {@link #open}. */
    Store store();

    /** Returns the current content for a snapshot. Not supported for a datastore on other hosts. */
    PointInTimeContent content();

    /**
     * Returns when the other servers accept this host as the one that runs this server's etcd member.
     *
     * @throws io.kvorum.model.OperatorError if another host runs it
     */
    default void awaitConfirmation() throws InterruptedException {}

    /** Transfers leadership before this server stops, if the servers elect the leader themselves. */
    default void handOverLeadership() {
        // The next leader takes over without a transfer.
    }

    /** Returns true if the server must restart to migrate to another kind of datastore. */
    default boolean isMigrationPending() {
        return false;
    }

    /** Runs a short action as soon as this server's etcd member stops. Only {@link #rejectStopped} detects the end of other datastores. */
    default void onMemberStop(Runnable action) {}

    /** Returns the damage that has stopped this server's etcd member, if any. */
    default Optional<MemberDamaged> damage() {
        return Optional.empty();
    }

    /** Returns true if the datastore has stopped because a later cluster exists. */
    default boolean isSuperseded() {
        return false;
    }

    /** @throws io.kvorum.model.OperatorError if the datastore has stopped and no longer serves reads */
    void rejectStopped();

    /**
     * Returns the component that serves snapshot requests.
     *
     * @param password the server token's password
     */
    ServerComponent snapshots(Supplier<String> password, ClusterApi api, PrometheusRegistry metrics);
}
