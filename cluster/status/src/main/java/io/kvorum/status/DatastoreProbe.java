package io.kvorum.status;

import io.kvorum.engine.member.ClusterMember;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.model.IpNetwork;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads the parts of the status that depend on the kind of datastore. Thread-safe. */
public interface DatastoreProbe {
    /** Returns true if the servers hold the data themselves, so that writes need a majority of them. */
    boolean isReplicated();

    /** Returns this server's state, without network I/O. */
    Replica replica();

    /** Returns all servers, including this one. The Nodes supply the servers that the datastore does not track. */
    List<Member> members(List<NodeState> nodes);

    /** Returns the datastore's kind, size and quota, and its alarms. May block while the datastore is unreachable. */
    Usage usage();

    /** Returns the reason why a consistent read or a SQL write failed, if any. May block while the datastore is unreachable. */
    Optional<String> outage();

    /** The name of the datastore, such as {@code SQLite}. */
    String kind();

    /**
     * One server's connection to the datastore.
     *
     * @param isConnected true if it has a Raft leader, or a connection to the external datastore
     * @param appliedIndex null unless it has a replica, like {@code sizeBytes}
     * @param problem a problem that an operator must fix, such as a full disk
     * @param cluster the ID of its embedded etcd cluster, which a reset changes; empty if it has none
     */
    record Replica(
            boolean isLeader,
            boolean isConnected,
            @Nullable Long appliedIndex,
            @Nullable Long sizeBytes,
            @Nullable String problem,
            String cluster) {
        Replica(
                boolean isLeader,
                boolean isConnected,
                @Nullable Long appliedIndex,
                @Nullable Long sizeBytes,
                @Nullable String problem) {
            this(isLeader, isConnected, appliedIndex, sizeBytes, problem, "");
        }

        boolean isOfOtherClusterThan(Replica other) {
            return !cluster.isEmpty() && !other.cluster.isEmpty() && !cluster.equals(other.cluster);
        }
    }

    /** A server. {@code isLeader} is the local server's view, obtained without querying the server described. */
    record Member(String name, String address, boolean isSelf, boolean isLearner, boolean isLeader, Kind kind) {
        public Member(String name, String address, boolean isSelf, boolean isLearner, boolean isLeader) {
            this(name, address, isSelf, isLearner, isLeader, Kind.FULL);
        }

        /** Converts a server of embedded etcd. A member that has not started has no name, and no vote yet. */
        static Member of(ClusterMember server, @Nullable String ownName, boolean isLeader) {
            String address = IpNetwork.canonical(ClusterMembership.host(server).replaceAll("[\\[\\]]", ""));
            if (ownName == null && server.name().isEmpty()) {
                return new Member(address, address, false, !isLeader, isLeader);
            }
            Kind kind = server.isWitness() ? Kind.WITNESS : server.isEtcdMember() ? Kind.FULL : Kind.WITHOUT_ETCD;
            return new Member(
                    ownName == null ? server.name().replaceFirst("-[0-9a-f]{8}$", "") : ownName,
                    address,
                    ownName != null,
                    server.isLearner(),
                    isLeader,
                    kind);
        }
    }

    /** A server's part in the datastore. */
    enum Kind {
        FULL,
        WITNESS,
        WITHOUT_ETCD
    }

    /** The datastore's size and quota, each null if there is none, and one sentence for each alarm that blocks writes. */
    record Usage(@Nullable Long sizeBytes, @Nullable Long quotaBytes, List<String> alarms) {
        public static final Usage UNKNOWN = new Usage(null, null, List.of());
        public static final String NO_SPACE = "The datastore exceeded its quota and rejects writes (alarm NOSPACE).";

        public Usage {
            alarms = List.copyOf(alarms);
        }
    }
}
