package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.jraft.log.LogRecovery;
import io.kvorum.jraft.log.LogSizes;
import io.kvorum.jraft.log.SegmentedLog;
import io.kvorum.jraft.storage.DiskSpaceGuard;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.raft.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a member that must receive the leader's snapshot on a small disk. */
@Tag("slow")
class FullDiskSnapshotTest {
    @TempDir
    Path directory;

    @Test
    void memberWithoutSpaceForTheSnapshotReportsItAndRecovers() throws Exception {
        var disk = new SmallDisk(directory, directory.resolve("2/raft"), 48);

        assertThat(disk.run(Joiner.class)).as(disk.output()).isZero();
    }

    static final class Joiner {
        private static final Duration SOON = Duration.ofSeconds(20);

        private Joiner() {}

        public static void main(String[] arguments) throws IOException {
            Path directory = Path.of(arguments[0]);
            Member first = TestMember.voter(1);
            TestMember leader = start(directory, first, List.of(first));
            leader.awaitLead();
            String large = "x".repeat(60_000);
            for (int i = 0; i < 400; i++) {
                leader.write(i + large);
            }
            Path ballast = directory.resolve("2/raft/ballast");
            Files.write(ballast, new byte[30 << 20]);

            TestMember joiner = start(directory, TestMember.voter(2), List.of());
            leader.log.addLearner(joiner.asLearner(), SOON);
            Eventually.until(
                    "it says what it needs",
                    () -> joiner.log
                            .trouble()
                            .filter(trouble -> trouble.contains("the leader's snapshot needs"))
                            .isPresent());
            Files.delete(ballast);

            leader.write("after");
            joiner.awaitEntry("after");
            assertThat(joiner.machine.loaded).isTrue();
            assertThat(joiner.log.trouble()).isEmpty();
            assertThat(joiner.machine.failures).isEmpty();
            System.exit(0);
        }

        private static TestMember start(Path directory, Member member, List<Member> initial) {
            return TestMember.start(TestMember.snapshotEvery(
                    40,
                    TestMember.config(
                            directory.resolve(member.id().toString()),
                            member,
                            initial,
                            new PeerSecurity.PlainOnLoopback())));
        }
    }

    @Test
    void logIsResetAfterAReceivedSnapshotOnceThereIsSpace() throws Exception {
        var disk = new SmallDisk(directory, directory.resolve("log"), 8);

        assertThat(disk.run(Reset.class)).as(disk.output()).isZero();
    }

    static final class Reset {
        private Reset() {}

        public static void main(String[] arguments) throws Exception {
            Path disk = Path.of(arguments[0]).resolve("log");
            var space = new DiskSpaceGuard(disk, () -> {});
            SegmentedLog log = SegmentedLog.open(LogRecovery.scan(disk.resolve("files")), LogSizes.DEFAULT, space);
            // The reset deletes this file first, which would free enough space.
            Files.createLink(disk.resolve("link"), disk.resolve("files/synced-end.log.new"));
            Path ballast = disk.resolve("ballast");
            fill(ballast);
            Thread resetting = Thread.ofVirtual().start(() -> log.reset(100));
            Eventually.until("it waits for disk space", () -> space.shortage().isPresent());
            Files.delete(ballast);

            resetting.join();
            assertThat(log.firstIndex()).isEqualTo(100);
            assertThat(space.shortage()).isEmpty();
            System.exit(0);
        }

        private static void fill(Path ballast) throws IOException {
            try (var out = Files.newOutputStream(ballast)) {
                while (true) {
                    out.write(new byte[4096]);
                }
            } catch (IOException e) {
                assertThat(e).hasMessageContaining("No space left");
            }
        }
    }
}
