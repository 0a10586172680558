package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.ReadOnlyType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.google.protobuf.ByteString;
import io.kvorum.jraft.wire.PeerName;
import java.util.List;
import org.junit.jupiter.api.Test;

class FollowerReadsTest {
    private static final long TERM = 7;
    private final PeerId leader = PeerName.of(TestMember.voter(1));
    private final PeerId follower = PeerName.of(TestMember.voter(2));
    private final PeerId third = PeerName.of(TestMember.voter(3));
    private final ReadIndexRequest ofEarlierRelease = ReadIndexRequest.newBuilder()
            .setGroupId(PeerRpcFactory.GROUP)
            .setServerId(follower.toString())
            .addEntries(ByteString.EMPTY)
            .build();
    private final ReadIndexRequest current = FollowerReads.withTerm(ofEarlierRelease, TERM);

    @Test
    void aVoterInTheLeadersTermCompletesAQuorumOfTwo() {
        assertThat(needsHeartbeats(current, leader, follower, third)).isFalse();
        assertThat(needsHeartbeats(current, leader, follower)).isFalse();
    }

    @Test
    void anotherOrUnknownTermConfirmsNothing() {
        assertThat(needsHeartbeats(FollowerReads.withTerm(ofEarlierRelease, TERM + 1), leader, follower, third))
                .isTrue();
        assertThat(needsHeartbeats(ofEarlierRelease, leader, follower, third)).isTrue();
    }

    @Test
    void learnersAndRemovedLeadersDoNotCount() {
        assertThat(needsHeartbeats(current, leader, third)).isTrue();
        assertThat(needsHeartbeats(current, follower, third)).isTrue();
    }

    @Test
    void twoOfFourVotersAreNoQuorum() {
        assertThat(needsHeartbeats(current, leader, follower, third, PeerName.of(TestMember.voter(4))))
                .isTrue();
    }

    private boolean needsHeartbeats(ReadIndexRequest request, PeerId... voters) {
        return FollowerReads.atLeader(request, leader, TERM, List.of(voters)).getReadOnlyOptions()
                == ReadOnlyType.READ_ONLY_SAFE;
    }
}
