package io.kvorum.snapshot;

import io.kvorum.model.Bytes;

/** The buckets of etcd's file, in file order, which is by name. Every snapshot that Kvorum writes has all of them. */
public enum EtcdBucket {
    /** The active alarms. */
    ALARM("alarm"),
    /** {@code authEnabled} and {@code authRevision}. */
    AUTH("auth"),
    AUTH_ROLES("authRoles"),
    AUTH_USERS("authUsers"),
    /** {@code clusterVersion}. */
    CLUSTER("cluster"),
    /** One record per change: {@link io.kvorum.mvcc.storage.RevisionKey} to {@code mvccpb.KeyValue}. */
    KEY("key"),
    /** One record per lease: the key is the 8-byte ID and the value is a {@code leasepb.Lease}. */
    LEASE("lease"),
    /** The members, by their id in hexadecimal; a restore replaces them. */
    MEMBERS("members"),
    MEMBERS_REMOVED("members_removed"),
    /** Metadata: {@link SnapshotMeta}. */
    META("meta");

    private final String text;
    private final Bytes bytes;

    EtcdBucket(String text) {
        this.text = text;
        this.bytes = Bytes.utf8(text);
    }

    public String text() {
        return text;
    }

    Bytes bytes() {
        return bytes;
    }
}
