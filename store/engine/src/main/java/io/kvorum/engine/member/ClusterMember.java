package io.kvorum.engine.member;

import io.kvorum.raft.MemberId;
import java.util.List;

/**
 * A cluster member with its name and URLs.
 *
 * @param name empty for a member that has not started yet
 * @param clientUrls empty for a member that has not started yet
 */
public record ClusterMember(
        MemberId id, String name, List<String> peerUrls, List<String> clientUrls, boolean isLearner) {
    public ClusterMember {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }

    /** Returns true for a member that has started, but serves no clients. */
    public boolean isWitness() {
        return !name.isEmpty() && isEtcdMember() && clientUrls.isEmpty();
    }

    /** Returns false for a server that uses a datastore on other hosts. */
    public boolean isEtcdMember() {
        return !peerUrls.isEmpty();
    }
}
