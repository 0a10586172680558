package io.kvorum.supervisor;

import java.util.List;

/** The etcd membership operations that the supervisor needs. Thread-safe; calls block. */
public interface StoreMembers {
    /**
     * A current or joining member.
     *
     * @param id at most 16 hex digits
     * @param name {@code <node>-<8 hex digits>}; empty for one that has not started yet
     */
    record StoreMember(String id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {
        public StoreMember {
            peerUrls = List.copyOf(peerUrls);
            clientUrls = List.copyOf(clientUrls);
        }
    }

    /** Returns the cluster ID as 16 hex digits. */
    String clusterId();

    List<StoreMember> all();

    /**
     * Adds a running, empty member and returns when it is a voter. Concurrent joins run one at a time.
     *
     * @param nodeName of the server; a dead member with this name is replaced
     * @throws JoinRejected if the join is not allowed, or not now
     */
    List<StoreMember> join(String nodeName, StoreMember newcomer);

    /**
     * Describes the seat that a new server of this node would get.
     *
     * @throws JoinRejected unless it would be admitted now
     */
    MemberList.Offer offerFor(String nodeName, boolean isWitness);

    /** Thrown when a server's join is rejected. */
    final class JoinRejected extends RuntimeException {
        private final int status;

        /** @param isPermanent whether retrying is pointless */
        public JoinRejected(String reason, boolean isPermanent) {
            this(reason, isPermanent ? 409 : 503);
        }

        private JoinRejected(String reason, int status) {
            super(reason);
            this.status = status;
        }

        public static JoinRejected ofSpare() {
            return new JoinRejected(
                    "the site has as many servers as its bootstrap-expect allows", MemberList.SPARE_STATUS);
        }

        RequestRejected response() {
            return new RequestRejected(status, String.valueOf(getMessage()));
        }
    }
}
