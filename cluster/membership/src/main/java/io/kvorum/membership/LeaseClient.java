package io.kvorum.membership;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.externaletcd.EtcdCluster;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.store.StoreException;

/** The etcd leases, of this server's member or of those on other servers. Calls throw {@code StoreException}. */
interface LeaseClient {
    /** Returns false if the lease does not exist. */
    boolean keepAlive(LeaseId lease);

    void grant(LeaseId lease, long ttlSeconds);

    void revoke(LeaseId lease);

    /** The leases of this server's member. */
    record Local(EmbeddedStore store) implements LeaseClient {
        @Override
        public boolean keepAlive(LeaseId lease) {
            try {
                store.leases().keepAlive(lease);
                return true;
            } catch (StoreException.LeaseNotFound none) {
                return false;
            }
        }

        @Override
        public void grant(LeaseId lease, long ttlSeconds) {
            store.leases().grant(lease, ttlSeconds, AuthCheck.ANYONE);
        }

        @Override
        public void revoke(LeaseId lease) {
            store.leases().revoke(lease, AuthCheck.ANYONE);
        }
    }

    /** The leases of the members on other servers. */
    record Remote(EtcdCluster cluster) implements LeaseClient {
        @Override
        public boolean keepAlive(LeaseId lease) {
            return cluster.keepAlive(lease.value());
        }

        @Override
        public void grant(LeaseId lease, long ttlSeconds) {
            cluster.grant(lease.value(), ttlSeconds);
        }

        @Override
        public void revoke(LeaseId lease) {
            cluster.revoke(lease.value());
        }
    }
}
