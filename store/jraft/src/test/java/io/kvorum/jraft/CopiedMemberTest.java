package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.InstanceState;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts copies of a member's files at other addresses. */
@Tag("slow")
class CopiedMemberTest {
    @TempDir
    Path directory;

    private final TestKeys authority = new TestKeys("members");
    private final List<Member> members = List.of(TestMember.voter(1), TestMember.voter(2), TestMember.voter(3));
    private final Map<String, TestMember> running = new LinkedHashMap<>();
    private final List<Child> children = new ArrayList<>();

    @BeforeEach
    void startClusterAndCopyTheThirdMember() throws IOException {
        List.of("1", "2", "3").forEach(this::start);
        running.get("3").write("first");
        stop("3");
        copy("3");
    }

    @AfterEach
    void stopAll() {
        running.values().forEach(TestMember::close);
        children.forEach(Child::kill);
    }

    @Test
    void copyOfARunningMemberFormsNoQuorum() {
        Child original = startOriginal();
        running.get("1").write("second");
        Eventually.until(
                "the entry on the original", () -> original.ask("has second").equals("yes"));
        TestMember copy = startCopy("3");
        awaitState(copy, InstanceState.DUPLICATE);

        stop("1");
        original.kill();

        assertHasNoQuorum(running.get("2"));
        assertThat(copy.written()).doesNotContain("second");
    }

    @Test
    void copyWaitsWhileTheOriginalMayHaveAQuorumWithAnUnreachableMember() {
        stop("1");
        TestMember copy = startCopy("3");

        assertHasNoQuorum(running.get("2"));
        assertThat(copy.log.instanceState()).isEqualTo(InstanceState.UNCONFIRMED);

        start("1");
        awaitState(copy, InstanceState.ACCEPTED);
        copy.write("second");
    }

    @Test
    void originalIsRejectedAfterAMoveEvenIfTheCopyIsUnreachable() {
        TestMember moved = startCopy("3");
        awaitState(moved, InstanceState.ACCEPTED);
        moved.write("second");
        List.of("3-copy", "1", "2").forEach(this::stop);

        TestMember second = start("2");
        Child original = startOriginal();

        Eventually.until("the rejection", () -> original.ask("instance").equals("UNCONFIRMED"));
        assertHasNoQuorum(second);
        start("1");
        start("3-copy", moved.address, false).write("third");
        Eventually.until("the refusal", () -> original.ask("instance").equals("DUPLICATE"));
    }

    @Test
    void allMembersMoveTogether() throws IOException {
        List.of("1", "2").forEach(this::stop);
        copy("1");
        copy("2");

        List<TestMember> moved = Stream.of("1", "2", "3").map(this::startCopy).toList();
        moved.forEach(member -> moved.forEach(other -> member.log.learnAddress(other.id, other.address)));

        moved.forEach(member -> awaitState(member, InstanceState.ACCEPTED));
        moved.getFirst().write("second");
        assertThat(moved.getFirst().written()).containsExactly("first", "second");
    }

    /** The time is longer than a confirmation takes. */
    private static void assertHasNoQuorum(TestMember member) {
        Eventually.until("the loss of the leader", () -> member.log.leadership().leader() == null);
        assertThatThrownBy(() -> member.log.readBarrier(Duration.ofSeconds(9))).isInstanceOf(LogUnavailable.class);
    }

    private static void awaitState(TestMember member, InstanceState state) {
        Eventually.until("the state " + state, Duration.ofSeconds(60), () -> member.log.instanceState() == state);
    }

    /** JRaft allows only one node with a given ID in a process. */
    private Child startOriginal() {
        authority.save(directory, member("3").id());
        var child = new Child(
                directory.resolve("3"),
                directory,
                3,
                member("3").peerAddress().getPort(),
                "",
                JRaftLogConfig.SNAPSHOT_ENTRIES);
        children.add(child);
        child.awaitStart();
        return child;
    }

    private TestMember start(String name) {
        return start(name, member(name).peerAddress(), false);
    }

    private TestMember startCopy(String name) {
        return start(name + "-copy", FreePorts.address(), true);
    }

    private TestMember start(String name, InetSocketAddress address, boolean hasMoved) {
        MemberId id = member(name).id();
        var config = new JRaftLogConfig(
                directory.resolve(name + "/raft"),
                id,
                address,
                address,
                members,
                new JRaftLogConfig.Timings(Duration.ofMillis(30), Duration.ofMillis(100)),
                JRaftLogConfig.SNAPSHOT_ENTRIES,
                authority.of(id),
                JRaftLogConfig.Limits.DEFAULT);
        running.put(name, hasMoved ? TestMember.startMoved(config) : TestMember.start(config));
        return running.get(name);
    }

    private Member member(String name) {
        return members.get(name.charAt(0) - '1');
    }

    private void stop(String name) {
        running.remove(name).close();
    }

    private void copy(String name) throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve(name))) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        directory
                                .resolve(name + "-copy")
                                .resolve(directory.resolve(name).relativize(file)));
            }
        }
    }
}
