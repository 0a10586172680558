package io.kvorum.etcdserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.jraft.JRaftLog;
import io.kvorum.jraft.JRaftLogConfig;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the same etcdctl session against three etcd members and three Kvorum members. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("thorough")
class ClusterTranscriptTest {
    private static final int MEMBERS = 3;
    private static final Duration LIMIT = Duration.ofSeconds(30);
    /** The output depends on the leader, so a busy host must not cause an election between commands. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);

    private static final Pattern STATUS = Pattern.compile("\"member_id\":(\\d+).*\"leader\":(\\d+)");
    private static final Pattern ADDED = Pattern.compile("Member\\s+([0-9a-f]+) added");

    @TempDir
    private Path directory;

    @Test
    void transcriptMatchesOnAFollowerAndForTheWholeCluster() throws Exception {
        assumeTrue(Commands.areThere(), "etcd and etcdctl are not installed");
        try (ExecutorService beside = Executors.newVirtualThreadPerTaskExecutor()) {
            Future<List<String>> theirs = beside.submit(() -> lived(debian()));
            List<String> mine = lived(ours());
            assertThat(GoldenTranscriptTest.differences(theirs.get(), mine)).isEmpty();
        }
    }

    private List<EtcdUnderTest> debian() throws InterruptedException, ExecutionException {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            ports.add(FreePorts.port());
        }
        String cluster = ports.stream()
                .map(port -> "m" + ports.indexOf(port) + "=http://127.0.0.1:" + port)
                .collect(Collectors.joining(","));
        try (ExecutorService starts = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<EtcdUnderTest>> started = new ArrayList<>();
            for (int i = 0; i < MEMBERS; i++) {
                String name = "m" + i;
                int port = ports.get(i);
                started.add(starts.submit(() -> EtcdUnderTest.Debian.oneOf(
                        directory.resolve("debian-" + name), name, port, cluster, ELECTION_TIMEOUT)));
            }
            List<EtcdUnderTest> sides = new ArrayList<>();
            for (Future<EtcdUnderTest> one : started) {
                sides.add(one.get());
            }
            return sides;
        }
    }

    private List<EtcdUnderTest> ours() {
        List<Member> initial = new ArrayList<>();
        for (long id = 1; id <= MEMBERS; id++) {
            InetSocketAddress address = FreePorts.address();
            initial.add(new Member(new MemberId((id << 60) + id), address, false));
        }
        List<EtcdUnderTest> sides = new ArrayList<>();
        for (Member member : initial) {
            String name = "m" + sides.size();
            Path own = directory.resolve("ours-" + name);
            JRaftLogConfig config = new JRaftLogConfig(
                    own.resolve("raft"),
                    member.id(),
                    member.peerAddress(),
                    member.peerAddress(),
                    initial,
                    new JRaftLogConfig.Timings(JRaftLogConfig.Timings.DEFAULT.heartbeat(), ELECTION_TIMEOUT),
                    JRaftLogConfig.SNAPSHOT_ENTRIES,
                    new PeerSecurity.PlainOnLoopback(),
                    JRaftLogConfig.Limits.DEFAULT);
            sides.add(EtcdUnderTest.Ours.oneOf(
                    EngineConfig.in(own),
                    JRaftLog.open(config),
                    name,
                    member.peerAddress().getPort()));
        }
        return sides;
    }

    private static List<String> lived(List<EtcdUnderTest> sides) {
        try {
            awaitAll(sides);
            List<String> session = GoldenTranscriptTest.session().stream()
                    // Members are listed by their ids, which are others there: done below, in another order.
                    .filter(line -> !line.startsWith("member list"))
                    .toList();
            List<String> seen = new ArrayList<>(GoldenTranscriptTest.transcript(follower(sides), session));
            seen.addAll(new Whole(sides).transcript());
            return seen;
        } finally {
            sides.forEach(EtcdUnderTest::close);
        }
    }

    private static void awaitAll(List<EtcdUnderTest> sides) {
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (!sides.stream()
                .allMatch(side -> run(side, "member", "list").split("started", -1).length == MEMBERS + 1
                        && run(side, "get", "probe").equals("exit 0\n"))) {
            assertThat(System.nanoTime()).as("all members in time").isLessThan(deadline);
        }
    }

    private static String run(EtcdUnderTest side, String... arguments) {
        return side.etcdctl(List.of(arguments), "", LIMIT);
    }

    private static boolean leads(EtcdUnderTest side) {
        Matcher status = STATUS.matcher(run(side, "endpoint", "status", "-w", "json"));
        return status.find() && Objects.equals(status.group(1), status.group(2));
    }

    private static EtcdUnderTest leader(List<EtcdUnderTest> sides) {
        return sides.stream().filter(ClusterTranscriptTest::leads).findFirst().orElseThrow();
    }

    private static EtcdUnderTest follower(List<EtcdUnderTest> sides) {
        return sides.stream().filter(side -> !leads(side)).findFirst().orElseThrow();
    }

    private static String idOf(EtcdUnderTest side) {
        Matcher status = STATUS.matcher(run(side, "endpoint", "status", "-w", "json"));
        assertThat(status.find()).isTrue();
        return Long.toHexString(Long.parseUnsignedLong(status.group(1)));
    }

    /** The commands that concern the cluster as a whole. */
    private static final class Whole {
        private final List<EtcdUnderTest> sides;
        private final List<String> seen = new ArrayList<>();

        private Whole(List<EtcdUnderTest> sides) {
            this.sides = sides;
        }

        List<String> transcript() {
            EtcdUnderTest leader = leader(sides);
            EtcdUnderTest follower = follower(sides);
            say(leader, "get", "", "--prefix", "--keys-only");
            say(leader, "put", "at-leader", "1");
            say(follower, "get", "at-leader");
            say(follower, "member", "list");
            say(follower, "endpoint", "health", "--cluster");
            say(leader, "endpoint", "status", "--cluster");
            seen.add("hashes: " + distinctHashes(follower));
            say(leader, "alarm", "list");
            say(follower, "defrag", "--cluster");
            String added = say(follower, "member", "add", "m3", "--learner", "--peer-urls=http://127.0.0.1:1");
            Matcher id = ADDED.matcher(added);
            assertThat(id.find()).as(added).isTrue();
            say(leader, "member", "list");
            say(follower, "member", "promote", id.group(1));
            say(leader, "member", "update", id.group(1), "--peer-urls=http://127.0.0.1:2");
            say(follower, "member", "remove", id.group(1));
            say(leader, "member", "remove", id.group(1));
            say(follower, "member", "remove", id.group(1));
            say(follower, "member", "list");
            String successor = idOf(follower);
            say(follower, "move-leader", successor);
            say(leader, "move-leader", successor);
            seen.add("leads now: " + leads(follower));
            say(leader, "put", "after", "1");
            say(follower, "get", "after");
            return seen;
        }

        /** Records the output and returns it unchanged. */
        private String say(EtcdUnderTest side, String... arguments) {
            String output = run(side, arguments);
            seen.add("$ " + String.join(" ", arguments).replaceAll("[0-9a-f]{13,16}", "HEX") + "\n" + sorted(output));
            return output;
        }

        /** Members are listed by ID, which differs between the clusters. */
        private static String sorted(String output) {
            return GoldenTranscriptTest.normalized(output)
                            .replaceAll(", \\d+(\\.\\d+)? [kM]?B, ", ", SIZE, ")
                            .replaceAll(", \\d+, \\d+, \\d+, ", ", TERM, INDEX, INDEX, ")
                            .replaceAll("3\\.\\d+\\.\\d+", "V")
                            // Ids are written in a width of 16, and ours need not fill it.
                            .replaceAll(" cluster +[0-9a-fHEX]+", " cluster HEX")
                            .replaceAll(" {2,}", " ")
                            .lines()
                            .map(Whole::sortedMembers)
                            .sorted()
                            .collect(Collectors.joining("\n"))
                    + "\n";
        }

        private static String sortedMembers(String line) {
            String prefix = "ETCD_INITIAL_CLUSTER=\"";
            return line.startsWith(prefix)
                    ? prefix
                            + List.of(line.substring(prefix.length(), line.length() - 1)
                                            .split(",", -1))
                                    .stream()
                                    .sorted()
                                    .collect(Collectors.joining(","))
                            + "\""
                    : line;
        }

        private static long distinctHashes(EtcdUnderTest side) {
            return run(side, "endpoint", "hashkv", "--cluster")
                    .lines()
                    .filter(line -> line.contains(", "))
                    .map(line -> line.substring(line.indexOf(", ")))
                    .distinct()
                    .count();
        }
    }
}
