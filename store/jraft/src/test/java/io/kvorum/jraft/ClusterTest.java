package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.jraft.storage.RestoredLog;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.LogPosition;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.Proposal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members in one process, over gRPC with mutual TLS on loopback. */
@Tag("slow")
class ClusterTest {
    private static final Duration SOON = Duration.ofSeconds(15);
    private static final Duration LONG = Duration.ofSeconds(90);

    @TempDir
    Path directory;

    private final TestKeys authority = new TestKeys("members");
    private final List<Member> three = List.of(TestMember.voter(1), TestMember.voter(2), TestMember.voter(3));
    private final List<TestMember> started = new ArrayList<>();

    @AfterEach
    void stopAll() {
        started.reversed().forEach(TestMember::close);
    }

    private TestMember start(JRaftLogConfig config) {
        var member = TestMember.start(config);
        started.add(member);
        return member;
    }

    private JRaftLogConfig config(Member self, List<Member> initial) {
        return TestMember.config(directory.resolve(self.id().toString()), self, initial, authority.of(self.id()));
    }

    private void startThree() {
        three.forEach(member -> start(config(member, three)));
    }

    private TestMember leader() {
        Eventually.until("a leader is elected", () -> started.stream().anyMatch(TestMember::leads));
        return started.stream().filter(TestMember::leads).findFirst().orElseGet(this::leader);
    }

    private TestMember follower() {
        TestMember leader = leader();
        TestMember follower =
                started.stream().filter(member -> member != leader).findFirst().orElseThrow();
        Eventually.until(
                "a follower knows its leader",
                () -> leader.id.equals(follower.log.leadership().leader()));
        return follower;
    }

    private void stop(TestMember member) {
        started.remove(member);
        member.close();
    }

    @Test
    void leaderWritesAreReplicatedAndVisibleOnFollowers() {
        startThree();
        TestMember leader = leader();
        leader.write("one");
        for (TestMember member : started) {
            long index = member.log.readBarrier(SOON);
            assertThat(member.machine.reached().index()).isGreaterThanOrEqualTo(index);
            assertThat(member.written()).containsExactly("one");
            assertThat(member.log.members()).containsExactlyElementsOf(three);
        }
    }

    @Test
    void peerTrafficIsCountedOnBothSides() {
        startThree();
        TestMember leader = leader();
        TestMember follower = follower();
        String entry = "x".repeat(10_000);

        leader.write(entry);
        follower.awaitEntry(entry);

        assertThat(leader.log.traffic().get(follower.id).sentBytes()).isGreaterThan(entry.length());
        Eventually.until(
                "the follower has counted it too",
                () -> follower.log.traffic().get(leader.id).receivedBytes() > entry.length());
    }

    @Test
    void unreachablePeerIsCountedAsFailures() {
        startThree();
        TestMember gone = follower();
        stop(gone);
        MemberId at = leader().id;
        TestMember leader = started.stream()
                .filter(member -> member.id.equals(at))
                .findFirst()
                .orElseThrow();
        long before = leader.log.traffic().get(gone.id).failures();

        Eventually.until(
                "failures go on", () -> leader.log.traffic().get(gone.id).failures() > before + 3);
    }

    @Test
    void followerForwardsProposals() {
        startThree();
        TestMember follower = follower();
        for (int i = 0; i < 100; i++) {
            follower.write("from-follower-" + i);
        }
        started.forEach(member -> member.awaitEntry("from-follower-99"));

        assertThat(leader().machine.count()).isEqualTo(100);
    }

    @Test
    void entriesLargerThanTheLibraryMessageSizeAreReplicated() {
        startThree();
        TestMember follower = follower();
        String large = "x".repeat(60_000);
        for (int i = 0; i < 100; i++) {
            propose(follower, i + large);
        }
        for (TestMember member : started) {
            for (int i = 0; i < 100; i++) {
                member.awaitEntry(i + large);
            }
        }
    }

    /** Retries a proposal that was rejected because the leader changed on a busy host. */
    private static void propose(TestMember member, String entry) {
        var proposal = new TestProposal(entry);
        proposal.rejection().thenAccept(_ -> {
            if (!member.machine.contains(entry)) {
                propose(member, entry);
            }
        });
        member.log.propose(proposal);
    }

    @Test
    void concurrentBurstsAtAllMembersSucceedAboveTheLeaderLimit() {
        startThree();
        List<Proposal.Rejection> rejected = burst();
        for (int again = 0; again < 2 && hasLeadMoved(rejected); again++) {
            rejected = burst();
        }
        assertThat(rejected).isEmpty();
    }

    /** Returns true if a proposal was rejected because the leader changed, and not because of overload. */
    private static boolean hasLeadMoved(List<Proposal.Rejection> rejected) {
        return !rejected.isEmpty() && rejected.stream().noneMatch(Proposal.Rejection.Busy.class::isInstance);
    }

    /** @return the rejections among 7500 concurrent proposals */
    private List<Proposal.Rejection> burst() {
        Eventually.until(
                "all know the leader",
                () -> started.stream()
                        .allMatch(member -> member.log.leadership().leader() != null));
        int before = leader().machine.count();
        List<TestProposal> burst = new ArrayList<>();
        for (int i = 0; i < 2500; i++) {
            for (TestMember member : started) {
                var proposal = new TestProposal(i + "-at-" + member.id);
                burst.add(proposal);
                member.log.propose(proposal);
            }
        }
        Eventually.until(
                "all are applied or refused",
                () -> leader().machine.count() - before + rejections(burst).size() >= burst.size());
        return rejections(burst);
    }

    private static List<Proposal.Rejection> rejections(List<TestProposal> proposals) {
        return proposals.stream()
                .filter(proposal -> proposal.rejection().isDone())
                .map(proposal -> proposal.rejection().join())
                .toList();
    }

    @Test
    void whenTheLeaderStopsAnotherTakesOver() {
        startThree();
        leader().write("before");
        stop(leader());
        leader().write("after");

        assertThat(leader().written()).containsExactly("before", "after");
    }

    private static Proposal.Rejection rejection(TestMember by, String entry) {
        var proposal = new TestProposal(entry);
        by.log.propose(proposal);
        return proposal.rejection()
                .orTimeout(SOON.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    @Test
    void withoutQuorumNothingIsAcknowledgedAndTheErrorIsClear() {
        startThree();
        leader().write("before");
        TestMember last = follower();
        last.awaitEntry("before"); // no quorum will be left to commit it later
        // the leader stops last and transfers leadership to the only remaining member
        TestMember leader = leader();
        for (TestMember other : List.copyOf(started)) {
            if (other != last && other != leader) {
                stop(other);
            }
        }
        stop(leader);
        Eventually.until("the loss is noticed", () -> rejection(last, "lost") instanceof Proposal.Rejection.NoLeader);

        assertThat(last.written()).containsExactly("before");
        assertThatThrownBy(() -> last.log.readBarrier(Duration.ofMillis(300))).isInstanceOf(LogUnavailable.class);
    }

    @Test
    void aLearnerIsAddedPromotedAndRemoved() {
        Member first = TestMember.voter(1);
        TestMember lone = start(config(first, List.of(first)));
        lone.awaitLead();
        for (int i = 0; i < 50; i++) {
            lone.write("entry-" + i);
        }
        Member second = TestMember.voter(2);
        TestMember joiner = start(config(second, List.of()));
        lone.log.addLearner(joiner.asLearner(), SOON);
        lone.log.addLearner(joiner.asLearner(), SOON);
        joiner.awaitEntry("entry-49");
        Eventually.until("the joiner sees itself", () -> joiner.machine.members.contains(joiner.asLearner()));
        assertThat(lone.machine.members).containsExactly(first, joiner.asLearner());

        lone.log.promote(joiner.id, SOON);
        lone.log.promote(joiner.id, SOON);
        assertThat(lone.log.members()).containsExactly(first, second);
        Eventually.until("the joiner votes", () -> joiner.machine.members.equals(List.of(first, second)));

        lone.log.transferLeadership(joiner.id, SOON);
        joiner.awaitLead();
        joiner.log.remove(lone.id, SOON);
        joiner.log.remove(lone.id, SOON);
        joiner.write("alone");
        assertThat(joiner.log.members()).containsExactly(second);
        assertThatThrownBy(() -> joiner.log.remove(joiner.id, SOON)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void anyMemberAcceptsMembershipChanges() {
        startThree();
        TestMember follower = follower();
        Member fourth = TestMember.voter(4);
        TestMember joiner = start(config(fourth, List.of()));
        leader().write("before");
        follower.log.addLearner(joiner.asLearner(), SOON);
        assertThat(follower.log.members()).contains(joiner.asLearner());
        follower.log.awaitCaughtUp(joiner.id, SOON);
        assertThat(follower.log.progress(joiner.id, SOON).isCaughtUp()).isTrue();
        follower.log.promote(joiner.id, SOON);
        assertThat(follower.log.members()).contains(fourth);
        follower.log.remove(joiner.id, SOON);
        assertThat(follower.log.members()).containsExactlyElementsOf(three);
        assertThatThrownBy(() -> follower.log.promote(joiner.id, SOON)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void concurrentMembershipChangesAreSerialized() {
        startThree();
        leader().write("before");
        List<TestMember> joiners = new ArrayList<>();
        for (long id = 4; id <= 7; id++) {
            joiners.add(start(config(TestMember.voter(id), List.of())));
        }
        var failures = new java.util.concurrent.ConcurrentLinkedQueue<Throwable>();
        List<Thread> askers = new ArrayList<>();
        for (TestMember joiner : joiners) {
            TestMember asked = started.get(askers.size() % 3);
            askers.add(Thread.ofVirtual().start(() -> {
                try {
                    untilDone(() -> asked.log.addLearner(joiner.asLearner(), SOON));
                    untilDone(() -> asked.log.awaitCaughtUp(joiner.id, SOON));
                    untilDone(() -> asked.log.promote(joiner.id, SOON));
                } catch (RuntimeException | AssertionError e) {
                    failures.add(e);
                }
            }));
        }
        Eventually.until("all are through", LONG, () -> askers.stream().noneMatch(Thread::isAlive));

        assertThat(failures).isEmpty();
        assertThat(leader().log.members()).hasSize(7).noneMatch(Member::isLearner);
    }

    /** Retries a change that timed out, as any client may. */
    private static void untilDone(Runnable change) {
        Eventually.until("the members change", LONG, () -> {
            try {
                change.run();
                return true;
            } catch (LogUnavailable _) {
                return false;
            }
        });
    }

    @Test
    void learnerThatIsNotRunningIsNotPromoted() {
        Member first = TestMember.voter(1);
        TestMember lone = start(config(first, List.of(first)));
        lone.awaitLead();
        Member absent = new Member(new MemberId(9), FreePorts.address(), true);
        lone.log.addLearner(absent, SOON);

        assertThatThrownBy(() -> lone.log.promote(absent.id(), SOON))
                .isInstanceOf(LogUnavailable.class)
                .hasMessageContaining("check that it is running");
        lone.write("still leading");
    }

    @Test
    void leadershipIsTransferred() {
        startThree();
        TestMember leader = leader();
        TestMember next = follower();
        leader.write("before");
        leader.log.transferLeadership(next.id, SOON);
        next.awaitLead();
        next.write("after");

        assertThat(next.written()).containsExactly("before", "after");
    }

    @Test
    void failedLeadershipTransferIsRetried() {
        startThree();
        TestMember away = follower();
        TestMember leader = leader();
        leader.write("before");
        stop(away);
        var offered = CompletableFuture.runAsync(() -> leader.log.transferLeadership(away.id, SOON));
        Eventually.until("it is offered", () -> !leader.leads());
        Eventually.until("the transfer failed", leader::leads);
        start(config(new Member(away.id, away.address, false), three));

        assertThat(offered).succeedsWithin(SOON);
        assertThat(leader.log.leadership().leader()).isEqualTo(away.id);
    }

    @Test
    void memberThatWasDownDuringAFailedTransferRejoins() {
        List<Member> five = new ArrayList<>(three);
        five.add(TestMember.voter(4));
        five.add(TestMember.voter(5));
        five.subList(0, 4).forEach(member -> start(config(member, five)));
        TestMember unwilling = follower();
        TestMember leader = leader();
        leader.write("before");
        unwilling.awaitEntry("before");
        stop(unwilling);
        assertThatThrownBy(() -> leader.log.transferLeadership(unwilling.id, Duration.ofMillis(100)))
                .isInstanceOf(LogUnavailable.class);
        Eventually.until("the transfer failed", () -> started.stream().anyMatch(TestMember::leads));
        TestMember absent = start(config(five.getLast(), five));
        leader.write("after");

        absent.awaitEntry("after");
    }

    @Test
    void stoppingLeaderTransfersLeadershipToAnyReadyMember() {
        startThree();
        TestMember leader = leader();
        leader.write("before");

        long begun = System.nanoTime();
        leader.log.handOverLeadership();
        Duration took = Duration.ofNanos(System.nanoTime() - begun);

        MemberId next = leader.log.leadership().leader();
        assertThat((next != null && !next.equals(leader.id)) || took.toMillis() >= 1000)
                .as("%s leads after %s", next, took)
                .isTrue();
        Eventually.until("another one leads", () -> !leader().id.equals(leader.id));
        leader().write("after");
    }

    @Test
    void entriesLoggedBeforeALeadershipTransferAreApplied() {
        three.forEach(member -> start(TestMember.patient(config(member, three))));
        for (int round = 0; round < 3; round++) {
            String name = "round-" + round + "-";
            Eventually.until("the lead is handed over", () -> isHandedOverWithEntries(name + System.nanoTime()));
        }
    }

    /** Returns false if leadership was lost instead, with the unreplicated entries, which can happen on a busy host. */
    private boolean isHandedOverWithEntries(String name) {
        TestMember leader = leader();
        TestMember next = follower();
        long term = leader.log.leadership().term();
        Map<String, TestProposal> proposals = new TreeMap<>();
        for (int i = 0; i < 300; i++) {
            var proposal = new TestProposal(name + "-" + i);
            proposals.put(name + "-" + i, proposal);
            leader.log.propose(proposal);
        }
        try {
            leader.log.transferLeadership(next.id, SOON);
        } catch (LogUnavailable _) {
            return false;
        }
        if (leader.log.leadership().term() != term + 1) {
            return false;
        }
        proposals.forEach((entry, proposal) -> Eventually.until(
                entry + " is applied, or was surely not taken",
                () -> leader.machine.contains(entry) || isSurelyRejected(proposal)));
        return true;
    }

    private static boolean isSurelyRejected(TestProposal proposal) {
        return proposal.rejection().isDone() && !(proposal.rejection().join() instanceof Proposal.Rejection.Unknown);
    }

    @Test
    void newMemberBehindTheTruncatedLogGetsASnapshotAndThenEntries() {
        Member first = TestMember.voter(1);
        TestMember lone = start(TestMember.snapshotEvery(40, config(first, List.of(first))));
        lone.awaitLead();
        String large = "x".repeat(60_000);
        for (int i = 0; i < 400; i++) {
            lone.write(i + large);
        }
        Member second = TestMember.voter(2);
        TestMember joiner = start(TestMember.snapshotEvery(40, config(second, List.of())));
        lone.log.addLearner(joiner.asLearner(), SOON);
        lone.write("after");
        joiner.awaitEntry("after");

        assertThat(joiner.machine.loaded).isTrue();
        assertThat(joiner.machine.entries()).isEqualTo(lone.machine.entries());
        stop(joiner);
        TestMember again = start(TestMember.snapshotEvery(40, config(second, List.of())));
        lone.write("once more");
        again.awaitEntry("once more");
        assertThat(again.machine.entries()).isEqualTo(lone.machine.entries());
    }

    @Test
    void lastSurvivorOfThreeMembersIsForciblyResetToASingleMemberCluster() {
        startThree();
        leader().write("before");
        TestMember last = follower();
        last.awaitEntry("before");
        for (TestMember other : List.copyOf(started)) {
            if (other != last) {
                stop(other);
            }
        }
        last.log.resetToSelf(SOON);
        last.write("after");

        assertThat(last.written()).containsExactly("before", "after");
        assertThat(last.log.members()).extracting(Member::id).containsExactly(last.id);
    }

    @Test
    void memberJoiningARestoredMemberReceivesASnapshot() throws Exception {
        Member first = TestMember.voter(1);
        Path home = config(first, List.of()).directory();
        RestoredLog.create(home, first, new LogPosition(1, 1));
        JournalStateMachine.seed(home.resolveSibling("state"), new LogPosition(1, 1), "restored");
        TestMember lone = start(config(first, List.of()));
        lone.awaitLead();
        Member second = TestMember.voter(2);
        TestMember joiner = start(config(second, List.of()));
        lone.log.addLearner(joiner.asLearner(), SOON);
        lone.write("after");
        joiner.awaitEntry("after");

        assertThat(joiner.machine.entries()).containsExactly("restored", "after");
        assertThat(lone.log.members()).extracting(Member::id).containsExactly(first.id(), second.id());
        stop(lone);
        TestMember again = start(config(first, List.of()));
        again.awaitEntry("after");
        assertThat(again.machine.entries()).containsExactly("restored", "after");
    }

    @Test
    void memberWithACertificateFromAnotherCaIsRejected() {
        Member first = TestMember.voter(1);
        TestMember lone = start(config(first, List.of(first)));
        lone.awaitLead();
        Member rogue = TestMember.voter(2);
        var rogueKeys = new TestKeys("rogue").of(rogue.id());
        TestMember outsider = start(TestMember.config(directory.resolve("rogue"), rogue, List.of(), rogueKeys));
        lone.log.addLearner(outsider.asLearner(), SOON);
        lone.write("secret");
        Eventually.until("the leader tried", () -> !lone.log.members().isEmpty());

        assertThatThrownBy(() -> lone.log.promote(outsider.id, SOON)).isInstanceOf(LogUnavailable.class);
        assertThat(outsider.machine.entries()).isEmpty();
        assertThat(lone.log.leadership().term()).isEqualTo(1);
    }

    @Test
    void certificateAuthenticatesOnlyItsOwnMember() {
        Member first = TestMember.voter(1);
        TestMember lone = start(config(first, List.of(first)));
        lone.awaitLead();
        Member impostor = TestMember.voter(2);
        var anothersKeys = authority.of(new MemberId(7));
        TestMember outsider =
                start(TestMember.config(directory.resolve("impostor"), impostor, List.of(), anothersKeys));
        lone.log.addLearner(outsider.asLearner(), SOON);
        lone.write("secret");

        assertThatThrownBy(() -> lone.log.promote(outsider.id, SOON)).isInstanceOf(LogUnavailable.class);
        assertThat(outsider.machine.entries()).isEmpty();
    }

    @Test
    void peerWithoutTlsIsRejected() {
        Member first = TestMember.voter(1);
        TestMember lone = start(config(first, List.of(first)));
        lone.awaitLead();
        Member plain = TestMember.voter(2);
        TestMember outsider = start(TestMember.config(
                directory.resolve("plain"), plain, List.of(first, plain), new PeerSecurity.PlainOnLoopback()));
        lone.log.addLearner(outsider.asLearner(), SOON);
        lone.write("secret");

        assertThatThrownBy(() -> lone.log.promote(outsider.id, SOON)).isInstanceOf(LogUnavailable.class);
        assertThat(outsider.machine.entries()).isEmpty();
        assertThat(lone.leads()).isTrue();
    }
}
