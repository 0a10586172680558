package io.kvorum.jraft;

import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The configuration of a member's Raft log.
 *
 * @param directory the log's directory; created if missing
 * @param bind the address of the peer listener; never a wildcard
 * @param advertised the address that other members connect to
 * @param initialMembers the members of a new cluster; empty for a member that joins a running one, which never elects
 *     itself and waits until it is added as a learner. Ignored once a log exists
 * @param clusterId the cluster ID, until one is stored; 0 derives it from the initial members or, for a joining member, takes it from
 *     the first member that connects. Members of different clusters reject each other
 * @param snapshotEntries the number of entries between snapshots; each snapshot truncates the log up to the previous one
 */
public record JRaftLogConfig(
        Path directory,
        MemberId self,
        InetSocketAddress bind,
        InetSocketAddress advertised,
        List<Member> initialMembers,
        Timings timings,
        int snapshotEntries,
        PeerSecurity security,
        Limits limits,
        long clusterId) {
    /** The same as etcd's. */
    public static final int SNAPSHOT_ENTRIES = 10_000;

    public JRaftLogConfig(
            Path directory,
            MemberId self,
            InetSocketAddress bind,
            InetSocketAddress advertised,
            List<Member> initialMembers,
            Timings timings,
            int snapshotEntries,
            PeerSecurity security,
            Limits limits) {
        this(directory, self, bind, advertised, initialMembers, timings, snapshotEntries, security, limits, 0);
    }

    public JRaftLogConfig {
        initialMembers = List.copyOf(initialMembers);
        if (snapshotEntries < 1) {
            throw new IllegalArgumentException(
                    "the snapshot interval must be at least 1 entry, got %d".formatted(snapshotEntries));
        }
        if (bind.getAddress() != null && bind.getAddress().isAnyLocalAddress()) {
            throw new IllegalArgumentException("the peer listener must bind to a specific address, not to " + bind);
        }
    }

    /**
     * The Raft timing parameters.
     *
     * @param heartbeat the leader's heartbeat interval
     * @param election the election timeout; a follower starts an election when it has received no heartbeat for a random time between
     *     one and two timeouts
     */
    public record Timings(Duration heartbeat, Duration election) {
        /**
         * Half of etcd's election timeout, with three heartbeats in it. Heartbeats are most of an idle member's work. With pre-vote, a
         * late one costs only one round of requests.
         */
        public static final Timings DEFAULT = new Timings(Duration.ofMillis(166), Duration.ofMillis(500));

        public Timings {
            if (heartbeat.toMillis() < 10 || election.toMillis() < 2 * heartbeat.toMillis()) {
                throw new IllegalArgumentException(
                        ("invalid heartbeat interval %s or election timeout %s: the interval must be at least 10 ms, and "
                                        + "the timeout at least two intervals")
                                .formatted(heartbeat, election));
            }
        }
    }

    /**
     * The limits on work in flight.
     *
     * @param proposals the number of unapplied entries that were proposed here or forwarded to this leader; more are rejected as busy
     * @param proposalBytes their total size
     * @param entryBytes the maximum size of an entry
     * @param batchEntries the number of entries passed to the state machine at once
     * @param batchBytes their total size; a batch always has at least one entry
     */
    public record Limits(int proposals, long proposalBytes, int entryBytes, int batchEntries, long batchBytes) {
        /** etcd rejects proposals at 5000 committed but unapplied entries. The byte limits suit a small heap. */
        public static final Limits DEFAULT = new Limits(5000, 32L << 20, 16 << 20, 512, 8L << 20);
    }
}
