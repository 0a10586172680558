package io.kvorum.etcdserver;

import io.etcd.jetcd.api.ResponseHeader;
import io.kvorum.model.Revision;

/** Builds etcd's ResponseHeader: cluster, member, revision and term. Thread-safe. */
final class ResponseHeaders {
    private final EtcdBackend store;
    private final long clusterId;

    ResponseHeaders(EtcdBackend store, long clusterId) {
        this.store = store;
        this.clusterId = clusterId;
    }

    /** Returns a header without a revision, as etcd sends in membership responses. */
    ResponseHeader bare() {
        return at(Revision.ZERO);
    }

    ResponseHeader now() {
        return at(store.revision());
    }

    ResponseHeader at(Revision revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(clusterId)
                .setMemberId(store.self().value())
                .setRevision(revision.value())
                .setRaftTerm(store.leadership().term())
                .build();
    }
}
