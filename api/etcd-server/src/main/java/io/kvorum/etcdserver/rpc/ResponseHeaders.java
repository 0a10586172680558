package io.kvorum.etcdserver.rpc;

import io.etcd.jetcd.api.ResponseHeader;
import io.kvorum.etcdserver.backend.EtcdBackend;
import io.kvorum.model.Revision;

/** Builds etcd's ResponseHeader: cluster, member, revision and term. Thread-safe. */
public final class ResponseHeaders {
    private final EtcdBackend store;
    private final long clusterId;

    public ResponseHeaders(EtcdBackend store, long clusterId) {
        this.store = store;
        this.clusterId = clusterId;
    }

    /** Returns a header without a revision, as etcd sends in membership responses. */
    public ResponseHeader bare() {
        return at(Revision.ZERO);
    }

    public ResponseHeader now() {
        return at(store.revision());
    }

    public ResponseHeader at(Revision revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(store.self().value())
                .setRevision(revision.value())
                .setRaftTerm(store.leadership().term())
                .build();
    }
}
