package io.kvorum.engine.defrag;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Bytes;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.store.StoreException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the coordinator together with three members, of which the first is the leader. */
class AutomaticDefragmentationTest {
    private static final long MIB = 1 << 20;
    private static final MemberId LEADER = new MemberId(1);

    private final AtomicLong nanos = new AtomicLong();
    private final FakeFile first = new FakeFile();
    private final FakeFile second = new FakeFile();
    private final FakeFile third = new FakeFile();
    private final List<FakeFile> files = List.of(first, second, third);
    private long term = 1;
    private boolean hasLearner;

    @Test
    void membersAreDefragmentedOneAtATimeAndTheLeaderLast() {
        assertThat(round()).containsExactly(0L, 1L, 0L);
        assertThat(round()).containsExactly(0L, 1L, 1L);
        assertThat(round()).containsExactly(1L, 1L, 1L);
        assertThat(first.member.reclaimedBytes()).isEqualTo(200 * MIB);
    }

    @Test
    void newLeaderWaitsForARunningDefragmentation() {
        second.permits.drainPermits();
        coordinate();
        term++;
        coordinate();
        second.permits.release();

        assertThat(finish()).containsExactly(0L, 1L, 0L);
    }

    @Test
    void delayedRequestOfAFormerLeaderIsRejected() {
        assertThat(third.member.answer(MemberDefragmenter.query(2, false))).isNotEqualTo(Bytes.EMPTY);
        assertThat(third.member.answer(MemberDefragmenter.query(1, true))).isNotEqualTo(Bytes.EMPTY);

        assertThat(finish()).containsOnly(0L);
    }

    @Test
    void noDefragmentationStartsWhileTheClusterIsDegraded() {
        third.isReachable = false;
        assertThat(round()).containsOnly(0L);
        third.isReachable = true;
        third.isHealthy = false;
        assertThat(round()).containsOnly(0L);
        third.isHealthy = true;
        third.appliedIndex = 1;
        assertThat(round()).containsOnly(0L);
        third.appliedIndex = first.appliedIndex;
        hasLearner = true;
        assertThat(round()).containsOnly(0L);
        hasLearner = false;
        assertThat(round()).containsExactly(0L, 1L, 0L);
    }

    @Test
    void defragmentationRequiresEnoughReclaimableSpaceAndDiskSpaceForACopy() {
        first.usage = new DatabaseFile.Usage(60 * MIB, MIB, 500 * MIB, false);
        second.usage = new DatabaseFile.Usage(300 * MIB, 160 * MIB, 500 * MIB, false);
        third.usage = new DatabaseFile.Usage(300 * MIB, 100 * MIB, 99 * MIB, false);
        assertThat(round()).containsOnly(0L);

        third.usage = new DatabaseFile.Usage(300 * MIB, 100 * MIB, 500 * MIB, true);
        assertThat(round()).containsOnly(0L);
    }

    @Test
    void failedAttemptIsRepeatedOnlyAfterADay() {
        second.failure = new StoreException.Stopped("I/O error");
        round();
        second.failure = null;
        round();
        round();
        assertThat(round()).containsExactly(1L, 0L, 1L);
        assertThat(second.member.failures()).isOne();

        nanos.addAndGet(Duration.ofDays(1).toNanos());
        assertThat(round()).containsOnly(1L);
    }

    @Test
    void snapshotInProgressOnlyPostponesTheAttempt() {
        second.failure = new StoreException.Occupied("a snapshot is being saved");
        round();
        second.failure = null;

        assertThat(round()).containsExactly(0L, 1L, 0L);
        assertThat(second.member.failures()).isZero();
    }

    private List<Long> round() {
        coordinate();
        return finish();
    }

    private void coordinate() {
        var address = InetSocketAddress.createUnresolved("member", 1);
        List<Member> members = LongStream.rangeClosed(1, 3)
                .mapToObj(id -> new Member(new MemberId(id), address, id == 3 && hasLearner))
                .toList();
        new DefragmentationCoordinator(
                        LEADER, (id, query) -> files.get((int) id.value() - 1).ask(query), first::appliedIndex)
                .run(new Leadership(term, LEADER, true), members);
    }

    /** Returns each member's number of defragmentations. */
    private List<Long> finish() {
        files.forEach(file -> file.member.awaitWorker());
        return files.stream().map(file -> file.member.successes()).toList();
    }

    private final class FakeFile implements DatabaseFile {
        final MemberDefragmenter member = new MemberDefragmenter(this, nanos::get);
        final Semaphore permits = new Semaphore(100);
        volatile Usage usage = new Usage(300 * MIB, 100 * MIB, 500 * MIB, false);
        volatile @Nullable RuntimeException failure;
        boolean isReachable = true;
        boolean isHealthy = true;
        long appliedIndex = 5000;

        FakeFile() {
            member.enable();
        }

        Bytes ask(Bytes query) {
            if (!isReachable) {
                throw new LogUnavailable("powered off");
            }
            return member.answer(query);
        }

        @Override
        public Usage usage() {
            return usage;
        }

        @Override
        public boolean isHealthy() {
            return isHealthy;
        }

        @Override
        public boolean isDefragmenting() {
            return false;
        }

        @Override
        public long appliedIndex() {
            return appliedIndex;
        }

        @Override
        public void defragment() {
            permits.acquireUninterruptibly();
            RuntimeException thrown = failure;
            if (thrown != null) {
                throw thrown;
            }
            usage = new Usage(usage.inUseBytes(), usage.inUseBytes(), usage.spareBytes(), false);
        }
    }
}
