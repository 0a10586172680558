package io.kvorum.raft;

import io.kvorum.model.Bytes;
import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * An ordered log of entries that all members agree on. Results are delivered to the {@link StateMachine} passed at startup. Thread-safe.
 */
public interface ReplicatedLog extends AutoCloseable {
    /** Returns true if an earlier start or a restore left log files. The member's state must then exist too. */
    default boolean hasFiles() {
        return false;
    }

    /**
     * Checks, before the start and without changing anything, that the log's files are intact and continue the state.
     *
     * @param stateFile is reported as damaged if the state is too old for the log
     * @throws MemberDamaged if the member must not start
     */
    default void verify(LogPosition applied, Path stateFile) {}

    /** Starts the log without blocking. Entries after {@link StateMachine#applied()} are applied again. */
    void start(StateMachine machine);

    MemberId self();

    Leadership leadership();

    /** Proposes an entry without blocking. A follower forwards it to the leader. */
    void propose(Proposal proposal);

    /**
     * Blocks until it has a read index: an index that covers all previously acknowledged entries.
     *
     * @return the index that must be applied before a linearizable read is served
     * @throws LogUnavailable if there is no leader with a quorum before the deadline
     */
    long readBarrier(Duration deadline);

    List<Member> members();

    /*
     * Any member accepts membership changes and forwards them to the leader. They run one at a time and are idempotent, so each may be
     * retried after any failure. They throw IllegalArgumentException for an invalid change, and LogUnavailable on timeout.
     */

    /** Adds a non-voting member and blocks until the change is committed. */
    void addLearner(Member learner, Duration deadline);

    /** Promotes a learner to a voter. Rejects one that has not caught up. */
    void promote(MemberId learner, Duration deadline);

    /** Removes a member. Removing an unknown member is not an error. */
    void remove(MemberId member, Duration deadline);

    /** Changes a member's address; its ID stays the same. */
    default void update(MemberId member, InetSocketAddress peerAddress, Duration deadline) {
        throw new LogUnavailable("this log does not support changing a member's address");
    }

    /**
     * The replication progress of a member, as seen by the leader.
     *
     * @throws LogUnavailable if there is no leader or the member does not respond
     */
    default Progress progress(MemberId member, Duration deadline) {
        throw new LogUnavailable("this log does not report replication progress");
    }

    /** Blocks until a member may be promoted. The member need not be running yet. */
    default void awaitCaughtUp(MemberId member, Duration deadline) {
        throw new LogUnavailable("this log does not report replication progress");
    }

    /** Transfers leadership to another voter and waits for the transfer. Leader only. */
    void transferLeadership(MemberId to, Duration deadline);

    /**
     * Transfers leadership to any ready voter, if this member is the leader. Avoids an election timeout before a planned stop. Returns
     * within about a second.
     */
    default void handOverLeadership() {
        // Without leadership transfer, the other members elect a new leader.
    }

    /** Disaster recovery: makes this member the only voter, without a quorum. */
    void resetToSelf(Duration deadline);

    /** Like {@link #resetToSelf(Duration)}, and also changes the cluster ID, so the other members are rejected and must rejoin. */
    default void resetToSelf(long newClusterId, Duration deadline) {
        resetToSelf(deadline);
    }

    /**
     * Sends a query to another member's {@link #answerWith} handler.
     *
     * @throws LogUnavailable if the member does not respond
     */
    default Bytes ask(MemberId member, Bytes question, Duration deadline) {
        throw new LogUnavailable("this log does not support queries to members");
    }

    /** Sets the handler for queries sent with {@link #ask}. Call it before the start. The handler may block. */
    default void answerWith(UnaryOperator<Bytes> answering) {
        // No queries arrive.
    }

    /** A problem that an operator must fix, such as a full disk; empty if there is none. */
    default Optional<String> trouble() {
        return Optional.empty();
    }

    /** The time without a heartbeat after which members elect a new leader. Leases cannot be renewed during that time. */
    default Duration electionTimeout() {
        return Duration.ofSeconds(1);
    }

    /** The durations of the log's disk syncs. */
    default Histogram syncs() {
        return new Histogram(Buckets.DISK_SECONDS);
    }

    /** The traffic between this member and each peer. */
    default Map<MemberId, PeerTraffic> traffic() {
        return Map.of();
    }

    @Override
    void close();
}
