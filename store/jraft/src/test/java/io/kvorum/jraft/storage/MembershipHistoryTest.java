package io.kvorum.jraft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MembershipHistoryTest {
    private static final MemberId NEWCOMER = new MemberId(7);

    private final MembershipHistory history = new MembershipHistory();

    private static PeerId peer(long id) {
        return PeerName.of(new Member(new MemberId(id), new InetSocketAddress("192.0.2.1", 2380), false));
    }

    /** A learner is not a member for one entry during its promotion, which must not be mistaken for a removal. */
    private void aLearnerIsGivenItsVote() {
        history.note(10, new Configuration(List.of(peer(1)), List.of(peer(7))));
        history.note(11, new Configuration(List.of(peer(1))));
        history.note(12, new Configuration(List.of(peer(1), peer(7))));
    }

    @Test
    void promotionInALaterEntryIsNotVisibleYet() {
        aLearnerIsGivenItsVote();

        assertThat(history.lastSeen(NEWCOMER, 11)).map(Member::isLearner).contains(true);
    }

    @Test
    void promotionInAnAppliedEntryIsRemembered() {
        aLearnerIsGivenItsVote();
        history.note(13, new Configuration(List.of(peer(1))));

        assertThat(history.lastSeen(NEWCOMER, 13)).map(Member::isLearner).contains(false);
    }

    @Test
    void memberIsUnknownBeforeItsFirstEntry() {
        aLearnerIsGivenItsVote();

        assertThat(history.lastSeen(NEWCOMER, 9)).isEmpty();
    }
}
