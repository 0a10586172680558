package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.raft.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the Raft log of the first release can still be used. {@link #main}, compiled against that release, generated the directory
 * in the resources.
 */
class FirstReleaseTest {
    private static final long ID = 0xa1;

    @TempDir
    Path directory;

    public static void main(String[] arguments) {
        try (TestMember member = start(Path.of(arguments[0]))) {
            member.awaitLead();
            names(0, 20).forEach(member::write);
            Path snapshot = member.directory.resolve("raft/snapshot/snapshot_15");
            Eventually.until("a snapshot is taken", () -> Files.exists(snapshot));
        }
    }

    private static List<String> names(int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> "entry-" + i).toList();
    }

    private static TestMember start(Path directory) {
        Member self = TestMember.voter(ID);
        JRaftLogConfig config = TestMember.config(directory, self, List.of(self), new PeerSecurity.PlainOnLoopback());
        return TestMember.start(TestMember.snapshotEvery(15, config));
    }

    @Test
    void logOfTheFirstReleaseCanBeContinued() throws Exception {
        copy(Path.of(FirstReleaseTest.class.getResource("first-release").toURI()), directory);

        try (TestMember member = start(directory)) {
            member.awaitLead();
            member.write("entry-20");

            assertThat(member.machine.entries()).isEqualTo(names(0, 21));
            assertThat(member.log.leadership().term()).isGreaterThan(1);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            all.filter(Files::isRegularFile).forEach(file -> {
                Path target = to.resolve(from.relativize(file).toString());
                try {
                    Files.createDirectories(target.getParent());
                    Files.copy(file, target);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        }
    }
}
