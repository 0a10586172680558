package io.kvorum.etcdserver.backend;

import io.kvorum.engine.MemberStatus;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.engine.watch.Watches;
import io.kvorum.model.Revision;
import io.kvorum.model.metrics.PrometheusText;
import io.kvorum.mvcc.Alarm;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.MemberId;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.store.Consistency;
import io.kvorum.store.Revisioned;
import java.util.List;
import java.util.Optional;

/** The read side of the store behind the etcd API, with the local member's status. Thread-safe. */
public interface EtcdBackend {
    Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency);

    Revision revision();

    <T> Watches<T> watches();

    /** Returns a consistent view for a snapshot. */
    PointInTimeContent freeze();

    MemberId self();

    Leadership leadership();

    MemberStatus status();

    List<ClusterMember> members();

    default boolean isLearner() {
        return members().stream().anyMatch(member -> member.id().equals(self()) && member.isLearner());
    }

    List<Alarm> alarms();

    /** Returns the storage quota in bytes; 0 for none. */
    long quotaBytes();

    /** Returns true if the member's database file is corrupt. */
    boolean isDamaged();

    /** Returns a problem that an operator must fix; empty when healthy. */
    Optional<String> trouble();

    /** The number of writes that are in progress, and of those that have failed. */
    record Proposals(long pending, long failed) {}

    /** Counts all writes, including those of the API server; empty if the store has no Raft log. */
    default Optional<Proposals> proposals() {
        return Optional.empty();
    }

    /** Adds the disk and network latency metrics. */
    void describeTimes(PrometheusText text);
}
