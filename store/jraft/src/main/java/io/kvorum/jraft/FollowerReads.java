package io.kvorum.jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.ReadOnlyType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.google.protobuf.ByteString;
import java.util.List;

/**
 * Lets a follower's request for the read index count as its confirmation of the leader. Among at most three voters, the two are a quorum.
 * If both are in the leader's term after the read has begun, no later leader can have committed an entry before the read, so the leader
 * needs no round of heartbeats. Stateless.
 */
final class FollowerReads {
    private static final int MAX_VOTERS = 3;

    private FollowerReads() {}

    /** Adds the sender's term as a request context. */
    static ReadIndexRequest withTerm(ReadIndexRequest request, long term) {
        return request.toBuilder().addEntries(context(term)).build();
    }

    /** Selects JRaft's mode without heartbeats if another member's request proves the quorum. Correctness does not depend on its lease. */
    static ReadIndexRequest atLeader(ReadIndexRequest request, PeerId leader, long term, List<PeerId> voters) {
        boolean provesQuorum = voters.size() <= MAX_VOTERS
                && voters.contains(leader)
                && voters.contains(PeerId.parsePeer(request.getServerId()))
                && request.getEntriesList().contains(context(term));
        return provesQuorum
                ? request.toBuilder()
                        .setReadOnlyOptions(ReadOnlyType.READ_ONLY_LEASE_BASED)
                        .build()
                : request;
    }

    private static ByteString context(long term) {
        return ByteString.copyFromUtf8("term " + term);
    }
}
