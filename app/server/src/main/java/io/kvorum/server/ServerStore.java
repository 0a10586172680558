package io.kvorum.server;

import io.kvorum.controlplane.ControlPlane;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.snapshot.FrozenContent;
import io.kvorum.store.Store;
import io.kvorum.supervisor.ClusterApi;
import io.kvorum.supervisor.ServerPart;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.Supplier;

/** What a server keeps its cluster's data in, and all that depends on which kind of store that is. Started by one thread. */
interface ServerStore {
    /**
     * Brings keys, certificates and tokens onto this disk: from the cluster, if there is one already.
     *
     * @throws io.kvorum.model.OperatorError when the cluster does not want this server
     */
    ServerFiles prepare() throws InterruptedException;

    /**
     * Returns when the store answers, be it reads alone.
     *
     * @throws io.kvorum.model.OperatorError when it cannot be opened
     */
    ClusterMembership open(ControlPlane plane, ServerFiles files) throws InterruptedException;

    /** Once it is open. */
    Store store();

    /** The whole store as it is now, for a snapshot. Not for a datastore on other hosts. */
    FrozenContent content();

    /** Lets another server lead, where servers choose one among themselves: this one is about to stop. */
    default void handOverLeadership() {
        // Whoever leads next finds out by itself.
    }

    /** Whether the server is to be started again, since its data belongs into another kind of store now. */
    default boolean isToChange() {
        return false;
    }

    /** @throws io.kvorum.model.OperatorError when the store does not serve any more, not even reads; the text says why */
    void refuseStopped();

    /**
     * Answers requests for snapshots.
     *
     * @param password of the server token
     */
    ServerPart snapshots(Supplier<String> password, ClusterApi api, PrometheusRegistry metrics);
}
