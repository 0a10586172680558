package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.Join;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members that lag behind the leader, some of them on slow links. */
@Tag("slow")
class CatchUpTest {
    private static final Duration SOON = Duration.ofSeconds(15);
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final String LARGE = "x".repeat(60_000);

    @TempDir
    Path directory;

    private final List<AutoCloseable> started = new ArrayList<>();

    @AfterEach
    void stopAll() throws Exception {
        for (AutoCloseable each : started.reversed()) {
            each.close();
        }
    }

    private TestMember start(Member self, InetSocketAddress bind, List<Member> initial, int snapshotEntries) {
        var member = TestMember.start(new JRaftLogConfig(
                directory.resolve(self.id().toString()).resolve("raft"),
                self.id(),
                bind,
                self.peerAddress(),
                initial,
                JRaftLogConfig.Timings.DEFAULT,
                snapshotEntries,
                new PeerSecurity.PlainOnLoopback(),
                JRaftLogConfig.Limits.DEFAULT));
        started.add(member);
        return member;
    }

    private TestMember start(Member self, List<Member> initial) {
        return start(self, self.peerAddress(), initial, 10);
    }

    private SlowLink linkTo(InetSocketAddress target) throws IOException {
        var link = new SlowLink(target);
        started.add(link);
        return link;
    }

    private static void write(TestMember leader, int entries, String content) {
        for (int i = 0; i < entries; i++) {
            leader.write(leader.machine.count() + content);
        }
    }

    @Test
    void leaderServesRequestsWhileItCopiesItsState() {
        Member first = TestMember.voter(1);
        TestMember leader = start(first, List.of(first));
        leader.awaitLead();
        write(leader, 100, "");
        var copying = new CompletableFuture<Void>();
        var finish = new CompletableFuture<Void>();
        started.add(() -> finish.complete(null));
        leader.machine.beforeCopy = () -> {
            copying.complete(null);
            finish.join();
        };
        TestMember joiner = start(TestMember.voter(2), List.of());
        leader.log.addLearner(joiner.asLearner(), SOON);
        Eventually.until("the copy has begun", copying::isDone);
        try (Join join = joiner.log.join()) {
            long before = join.progress();
            Eventually.until("waiting for the copy counts as progress", () -> join.progress() > before + 2);
        }

        write(leader, 100, "");
        assertThat(leader.log.readBarrier(SOON)).isGreaterThan(200);

        finish.complete(null);
        leader.write("after");
        joiner.awaitEntry("after");
        assertThat(joiner.machine.entries()).isEqualTo(leader.machine.entries());
        Eventually.until(
                "the copy is deleted",
                () -> leader.directory.resolve("raft/outgoing").toFile().list().length == 0);
    }

    @Test
    void brokenTransferResumesWithTheSameCopy() throws Exception {
        InetSocketAddress bind = FreePorts.address();
        SlowLink link = linkTo(bind);
        Member first = new Member(new MemberId(1), link.address, false);
        TestMember leader = start(first, bind, List.of(first), 10);
        leader.awaitLead();
        write(leader, 100, LARGE);
        var copies = new AtomicInteger();
        leader.machine.beforeCopy = copies::incrementAndGet;
        link.bytesPerSecond = 3_000_000;
        TestMember joiner = start(TestMember.voter(2), List.of());
        leader.log.addLearner(joiner.asLearner(), SOON);

        Eventually.until("half of the state is sent", () -> link.bytes.get() > 3_000_000);
        link.breakConnections();

        Eventually.until("the joiner has the state", LONG, () -> joiner.machine.count() == 100);
        assertThat(copies).hasValue(1);
        assertThat(link.bytes.get()).isLessThan(7_500_000);
    }

    @Test
    void copyStaysUsableWhileItsReceiverRestarts() {
        Member first = TestMember.voter(1);
        TestMember leader = start(first, List.of(first));
        leader.awaitLead();
        write(leader, 100, "");
        var copies = new AtomicInteger();
        var finish = new CompletableFuture<Void>();
        started.add(() -> finish.complete(null));
        leader.machine.beforeCopy = () -> {
            copies.incrementAndGet();
            finish.join();
        };
        Member second = TestMember.voter(2);
        TestMember joiner = start(second, List.of());
        leader.log.addLearner(joiner.asLearner(), SOON);
        Eventually.until("the copy has begun", () -> copies.get() > 0);
        joiner.close();
        write(leader, 30, "");
        finish.complete(null);
        write(leader, 70, "");

        TestMember restarted = start(second, List.of());

        Eventually.until("the joiner has all entries", LONG, () -> restarted.machine.count() >= 200);
        assertThat(copies).hasValue(1);
    }

    @Test
    void entriesThatTakeLongerThanTheRequestTimeoutAreSentOnce() throws Exception {
        Member first = TestMember.voter(1);
        TestMember leader = start(first, first.peerAddress(), List.of(first), 10_000);
        leader.awaitLead();
        InetSocketAddress bind = FreePorts.address();
        SlowLink link = linkTo(bind);
        Member second = new Member(new MemberId(2), link.address, true);
        TestMember slow = start(second, bind, List.of(), 10_000);
        leader.log.addLearner(second, SOON);
        leader.write("before");
        slow.awaitEntry("before");

        link.bytesPerSecond = 100_000;
        write(leader, 8, LARGE);

        Eventually.until("the slow member has all entries", LONG, () -> slow.machine.count() == 9);
        assertThat(slow.machine.entries()).isEqualTo(leader.machine.entries());
        assertThat(link.bytes.get()).isLessThan(600_000);
    }

    @Test
    void leaderThatIsTransferringItsLeadershipSendsItsState() {
        List<Member> three = List.of(TestMember.voter(1), TestMember.voter(2), TestMember.voter(3));
        List<TestMember> two = List.of(start(three.get(0), three), start(three.get(1), three));
        TestMember third = start(three.get(2), three);
        third.write("first");
        started.remove(third);
        third.close();
        write(two.getFirst(), 100, "");
        Eventually.until("one of the two leads", () -> two.stream().anyMatch(TestMember::leads));
        TestMember leader = two.getFirst().leads() ? two.getFirst() : two.getLast();
        Thread transfer = Thread.startVirtualThread(() -> {
            try {
                leader.log.transferLeadership(third.id, Duration.ofSeconds(2));
            } catch (LogUnavailable _) {
                // the outcome does not matter
            }
        });

        TestMember returned = start(three.get(2), three);

        Eventually.until(
                "it has caught up or failed",
                () -> returned.machine.count() > 100 || !returned.machine.failures.isEmpty());
        assertThat(returned.machine.failures).isEmpty();
        assertThat(returned.machine.loaded).isTrue();
        Eventually.until("the transfer has ended", () -> !transfer.isAlive());
    }
}
