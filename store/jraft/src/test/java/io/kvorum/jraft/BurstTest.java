package io.kvorum.jraft;

import io.kvorum.jraft.JRaftLogConfig.Limits;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.model.Bytes;
import io.kvorum.raft.Member;
import io.kvorum.raft.Proposal;
import io.kvorum.raft.Proposal.Rejection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member whose thread pools are saturated. */
@Tag("slow")
class BurstTest {
    private static final int MAX_BYTES = 1000;
    private static final int MORE_THAN_THERE_ARE_THREADS = 64;

    @TempDir
    private Path directory;

    private final CountDownLatch burst = new CountDownLatch(1);

    private JRaftLogConfig config() {
        Member self = TestMember.voter(1);
        JRaftLogConfig usual = TestMember.snapshotEvery(
                5, TestMember.config(directory, self, List.of(self), new PeerSecurity.PlainOnLoopback()));
        return new JRaftLogConfig(
                usual.directory(),
                usual.self(),
                usual.bind(),
                usual.advertised(),
                usual.initialMembers(),
                usual.timings(),
                usual.snapshotEntries(),
                usual.security(),
                new Limits(100, MAX_BYTES, 10 * MAX_BYTES, 100, 1 << 20));
    }

    /** A proposal that exceeds the in-flight limit, so it is rejected on one of the member's threads. */
    private record TooMuch(Runnable whenRejected) implements Proposal {
        @Override
        public Bytes entry() {
            return Bytes.utf8("x".repeat(2 * MAX_BYTES));
        }

        @Override
        public void rejected(Rejection rejection) {
            whenRejected.run();
        }
    }

    private void keepBusy(TestMember member) {
        Thread caller = Thread.currentThread();
        var isFull = new AtomicBoolean();
        for (int i = 0; !isFull.get(); i++) {
            boolean isLong = i < MORE_THAN_THERE_ARE_THREADS;
            member.log.propose(new TooMuch(() -> {
                if (Thread.currentThread() == caller) {
                    isFull.set(true);
                } else if (isLong) {
                    awaitEndOfBurst();
                }
            }));
        }
    }

    private void awaitEndOfBurst() {
        try {
            burst.await();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void aSnapshotThatIsDueDuringABurstIsTakenLater() {
        try (var member = TestMember.start(config())) {
            member.awaitLead();
            keepBusy(member);
            for (int i = 0; i < 10; i++) {
                member.write("during-" + i);
            }
            burst.countDown();
            for (int i = 0; i < 10; i++) {
                member.write("after-" + i);
            }
            Path snapshots = directory.resolve("raft/snapshot");
            Eventually.until("a snapshot", () -> {
                String[] taken = snapshots.toFile().list();
                return Files.exists(snapshots) && taken != null && taken.length > 0;
            });
        } finally {
            burst.countDown();
        }
    }
}
