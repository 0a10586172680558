package io.kvorum.jraft;

import static io.kvorum.jraft.TestMember.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.NodeManager;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.Join;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the promotion of a second member, which the leader reaches through a slow link. */
@Tag("slow")
class PromotionTest {
    private static final int SNAPSHOT_ENTRIES = 300;

    @TempDir
    private Path directory;

    private final Member first = TestMember.voter(1);
    private final InetSocketAddress secondBind = FreePorts.address();
    private SlowLink link;
    private Member second;
    private TestMember leader;
    private TestMember joiner;

    @BeforeEach
    void startBoth() throws IOException {
        leader = start(first, first.peerAddress(), List.of(first));
        leader.awaitLead();
        link = new SlowLink(secondBind);
        second = new Member(new MemberId(2), link.address, true);
        startJoiner();
    }

    @AfterEach
    void stopAll() throws IOException {
        joiner.close();
        leader.close();
        link.close();
    }

    @Test
    void learnerThatLacksAFewLargeEntriesIsPromotedOnlyAfterItHasThem() {
        writeBacklog();
        leader.log.addLearner(second, SOON);
        Eventually.until("the learner has entries", () -> joinerNode().getLastLogIndex() > 0);

        assertThatThrownBy(() -> leader.log.promote(second.id(), SOON))
                .isInstanceOf(LogUnavailable.class)
                .hasMessageContaining("cannot be promoted yet");
        assertThat(leader.log.members()).containsExactly(first, second);

        link.bytesPerSecond = Long.MAX_VALUE;
        leader.log.awaitCaughtUp(second.id(), SOON);
        leader.log.promote(second.id(), SOON);
        assertThat(leader.log.members()).hasSize(2).noneMatch(Member::isLearner);
    }

    @Test
    void leaderThatStepsDownDuringThePromotionIsElectedAgain() {
        writeBacklog();
        Node node = NodeManager.getInstance().get(PeerRpcFactory.GROUP, PeerName.of(first));
        // JRaft itself accepts a voter with a backlog, which keeps the joint configuration from reaching it.
        Eventually.until("the leader needs both votes", () -> {
            try {
                node.addPeer(PeerName.of(second), _ -> {});
                return false;
            } catch (IllegalArgumentException _) {
                return node.listPeers().size() == 2;
            }
        });
        Eventually.until("the new voter has the first configuration", () -> joiner.machine.count() > 0);
        joiner.close();
        Eventually.until("the leader steps down", () -> !leader.leads());

        link.bytesPerSecond = Long.MAX_VALUE;
        startJoiner();

        leader.awaitLead();
        leader.write("after");
        joiner.awaitEntry("after");
    }

    @Test
    void memberThatRestartedAsALearnerStartsElectionsAfterItsPromotion() throws IOException {
        leader.log.addLearner(second, SOON);
        leader.write("before");
        joiner.awaitEntry("before");
        joiner.close();
        startJoiner();
        leader.log.awaitCaughtUp(second.id(), SOON);
        leader.log.promote(second.id(), SOON);
        leader.write("after");

        link.close();

        joiner.awaitLead();
    }

    @Test
    void entriesThatTheReceivedStateAlreadyContainsCountAsProgress() {
        for (int i = 0; i < 2 * SNAPSHOT_ENTRIES; i++) {
            leader.write("small " + i);
        }
        writeBacklog();
        leader.log.addLearner(second, SOON);
        Eventually.until("the learner has the state", () -> joinerNode().getLastLogIndex() > 0);
        assertThat(joiner.machine.loaded).isTrue();

        try (Join join = joiner.log.join()) {
            long progress = join.progress();
            long index = joinerNode().getLastLogIndex();
            Eventually.until("more entries are applied", () -> joinerNode().getLastAppliedLogIndex() > index + 10);

            assertThat(join.progress()).isGreaterThan(progress + 10);
        }
    }

    /** Writes entries that take the link 12 s. */
    private void writeBacklog() {
        link.bytesPerSecond = 1_000_000;
        for (int i = 0; i < 200; i++) {
            leader.write(i + "x".repeat(60_000));
        }
    }

    private Node joinerNode() {
        return NodeManager.getInstance().get(PeerRpcFactory.GROUP, PeerName.of(second));
    }

    private void startJoiner() {
        joiner = start(second, secondBind, List.of());
    }

    private TestMember start(Member self, InetSocketAddress bind, List<Member> initial) {
        return TestMember.start(new JRaftLogConfig(
                directory.resolve(self.id().toString()).resolve("raft"),
                self.id(),
                bind,
                self.peerAddress(),
                initial,
                JRaftLogConfig.Timings.DEFAULT,
                SNAPSHOT_ENTRIES,
                new PeerSecurity.PlainOnLoopback(),
                JRaftLogConfig.Limits.DEFAULT));
    }
}
