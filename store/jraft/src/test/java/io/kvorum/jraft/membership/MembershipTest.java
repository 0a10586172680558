package io.kvorum.jraft.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Node;
import io.kvorum.jraft.TestMember;
import io.kvorum.jraft.time.Deadline;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class MembershipTest {
    private static final List<Member> THREE = List.of(TestMember.voter(1), TestMember.voter(2), TestMember.voter(3));

    private static final List<Member> LEFT = THREE.subList(1, 3);

    /** JRaft's node, whose members are {@link #LEFT} already. */
    private static Node leader() {
        return (Node) Proxy.newProxyInstance(
                Node.class.getClassLoader(), new Class<?>[] {Node.class}, (_, method, _) -> switch (method.getName()) {
                    case "listPeers" -> LEFT.stream().map(PeerName::of).toList();
                    case "removePeer" -> throw new IllegalArgumentException("Peer not found in current configuration");
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    private static Membership membership(Queue<List<Member>> known) {
        return new Membership(
                leader(),
                new PeerClient(null),
                PeerName.of(LEFT.getFirst()).toString(),
                () -> known.size() > 1 ? known.remove() : known.element());
    }

    /** A client without a response retries, and the leader sees the completed change slightly later than JRaft. */
    @Test
    void removalThatIsRequestedTwiceSucceeds() {
        Queue<List<Member>> known = new ArrayDeque<>(List.of(THREE, THREE, THREE, THREE, LEFT));

        membership(known).remove(THREE.getFirst().id(), Deadline.in(Duration.ofSeconds(10)));

        assertThat(known).containsExactly(LEFT);
    }

    @Test
    void removalThatNeverCompletesTimesOut() {
        Queue<List<Member>> known = new ArrayDeque<>(List.of(THREE));

        assertThatThrownBy(() -> membership(known).remove(THREE.getFirst().id(), Deadline.in(Duration.ofMillis(50))))
                .isInstanceOf(LogUnavailable.class);
    }
}
