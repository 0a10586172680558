package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.raft.Member;
import io.kvorum.raft.Proposal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a child process with the log of one of three members on a small, privately mounted file system. */
@Tag("slow")
class FullDiskTest {
    @TempDir
    Path directory;

    @Test
    void memberWithAFullDiskTransfersLeadershipRejectsWritesAndRecovers() throws Exception {
        var disk = new SmallDisk(directory, directory.resolve("1/raft"), 24);

        assertThat(disk.run(Child.class)).as(disk.output()).isZero();
    }

    /** The child process. It reports a failure by its exit code and a stack trace. */
    static final class Child {
        private static final Duration SOON = Duration.ofSeconds(20);

        private Child() {}

        public static void main(String[] arguments) throws IOException {
            Path directory = Path.of(arguments[0]);
            List<Member> three = List.of(TestMember.voter(1), TestMember.voter(2), TestMember.voter(3));
            List<TestMember> members = three.stream()
                    .map(member -> TestMember.start(TestMember.config(
                            directory.resolve(member.id().toString()),
                            member,
                            three,
                            new PeerSecurity.PlainOnLoopback())))
                    .toList();
            TestMember full = members.getFirst();
            lead(members, full);
            full.write("before");
            Path ballast = directory.resolve("1/raft/ballast");
            Files.write(ballast, new byte[18 << 20]);

            String large = "x".repeat(50_000);
            int[] written = {0};
            Eventually.until("the disk is full and another member leads", Duration.ofSeconds(60), () -> {
                for (TestMember member : members) {
                    member.log.propose(new TestProposal("fill-" + written[0]++ + large));
                }
                return rejection(full) != null
                        && !full.leads()
                        && (members.get(1).leads() || members.get(2).leads());
            });
            assertThat(rejection(full).toString()).contains("is full");
            members.get(1).write("by the others");

            Files.delete(ballast);
            full.awaitEntry("by the others");
            Eventually.until("it takes writes again", () -> rejection(full) == null);
            lead(members, full);
            full.write("after");
            members.get(2).awaitEntry("after");
            assertThat(full.machine.failures).isEmpty();
            System.exit(0);
        }

        private static void lead(List<TestMember> members, TestMember wanted) {
            Eventually.until("member " + wanted.id + " leads", () -> {
                members.stream()
                        .filter(TestMember::leads)
                        .filter(leader -> leader != wanted)
                        .findFirst()
                        .ifPresent(leader -> leader.log.transferLeadership(wanted.id, SOON));
                return wanted.leads();
            });
        }

        private static Proposal.Rejection rejection(TestMember member) {
            var probe = new TestProposal("probe-" + System.nanoTime());
            member.log.propose(probe);
            Eventually.until(
                    "an end",
                    () -> probe.rejection().isDone()
                            || member.machine.contains(probe.entry().utf8()));
            return probe.rejection().getNow(null);
        }
    }
}
