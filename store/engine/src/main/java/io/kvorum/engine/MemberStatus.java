package io.kvorum.engine;

import io.kvorum.raft.Leadership;
import io.kvorum.store.StoreStatus;

/** The store's status, with the other fields of etcd's member status. */
public record MemberStatus(
        StoreStatus store, Leadership leadership, long appliedIndex, long sizeBytes, long sizeInUseBytes) {}
