package io.kvorum.etcdserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.etcd.jetcd.api.AuthGrpc;
import io.etcd.jetcd.api.AuthRoleAddRequest;
import io.etcd.jetcd.api.AuthRoleListRequest;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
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
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests three in-process members with the real etcdctl. */
class ThreeMembersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Pattern GRANTED = Pattern.compile("lease ([0-9a-f]+) granted");
    private static final Pattern HASH = Pattern.compile("\"hash\":(\\d+)");

    @TempDir
    private Path directory;

    private final List<EtcdUnderTest.Ours> members = new ArrayList<>();

    @BeforeEach
    void start() {
        assumeTrue(Commands.areThere(), "etcdctl is not installed");
        List<Member> initial = new ArrayList<>();
        for (long id = 1; id <= 3; id++) {
            InetSocketAddress address = FreePorts.address();
            initial.add(new Member(new MemberId(id), address, false));
        }
        for (Member member : initial) {
            Path own = directory.resolve(member.id().toString());
            JRaftLogConfig config = new JRaftLogConfig(
                    own.resolve("raft"),
                    member.id(),
                    member.peerAddress(),
                    member.peerAddress(),
                    initial,
                    JRaftLogConfig.Timings.DEFAULT,
                    JRaftLogConfig.SNAPSHOT_ENTRIES,
                    new PeerSecurity.PlainOnLoopback(),
                    JRaftLogConfig.Limits.DEFAULT);
            members.add(
                    new EtcdUnderTest.Ours(EngineConfig.in(own), JRaftLog.open(config), null, Duration.ofMinutes(10)));
        }
        await(() ->
                members.stream().anyMatch(member -> member.store().leadership().isSelf()));
        awaitLeaderKnownToAll();
    }

    /** Until then a member reports no leader, and etcdctl fails. */
    private void awaitLeaderKnownToAll() {
        await(() -> {
            Set<String> leaders = members.stream()
                    .map(member -> String.valueOf(member.store().leadership().leader()))
                    .collect(Collectors.toSet());
            return leaders.size() == 1 && !leaders.contains("null");
        });
    }

    @AfterEach
    void stop() {
        members.forEach(EtcdUnderTest.Ours::close);
    }

    @Test
    void everyMemberServesAllRequests() {
        EtcdUnderTest.Ours leader = leader();
        List<EtcdUnderTest.Ours> followers =
                members.stream().filter(member -> member != leader).toList();
        EtcdUnderTest.Ours one = followers.getFirst();
        EtcdUnderTest.Ours other = followers.getLast();

        assertThat(run(one, "put", "a", "1")).isEqualTo("OK\nexit 0\n");
        assertThat(run(other, "get", "a")).isEqualTo("a\n1\nexit 0\n");

        // A lease of two seconds that is renewed at a follower outlives five.
        String lease = found(GRANTED, run(one, "lease", "grant", "2"));
        run(other, "put", "leased", "1", "--lease=" + lease);
        String kept = one.etcdctl(List.of("lease", "keep-alive", lease), "", Duration.ofSeconds(5));
        assertThat(kept).contains("keepalived with TTL(2)");
        assertThat(run(other, "lease", "timetolive", lease, "--keys")).contains("granted with TTL(2s)", "leased");
        await(() -> run(other, "get", "leased").equals("exit 0\n"));

        // A follower reports renewals that only the leader has seen.
        String longer = found(GRANTED, run(one, "lease", "grant", "100"));
        run(leader, "lease", "keep-alive", "--once", longer);
        assertThat(run(other, "lease", "timetolive", longer)).containsPattern("remaining\\((99|100)s\\)");

        await(() -> run(one, "member", "list")
                        .lines()
                        .filter(line -> line.contains("started"))
                        .count()
                == 3);
        await(() -> members.stream().map(this::hash).distinct().count() == 1);

        String target = one.store().maintenance().self().toString();
        assertThat(run(one, "move-leader", target)).contains("no leader endpoint");
        assertThat(leader.etcdctl(List.of("move-leader", target), "", LIMIT)).contains("Leadership transferred");
        await(() -> one.store().leadership().isSelf());
        awaitLeaderKnownToAll();
        assertThat(run(leader, "put", "a", "2")).isEqualTo("OK\nexit 0\n");
        assertThat(run(leader, "lease", "timetolive", longer)).contains("granted with TTL(100s)");
    }

    @Test
    void roleAcknowledgedByOneMemberIsVisibleOnAllOthers() {
        List<ManagedChannel> channels = members.stream()
                .map(member -> NettyChannelBuilder.forAddress(
                                member.server().addresses().getFirst())
                        .usePlaintext()
                        .build())
                .toList();
        try {
            for (int i = 0; i < 60; i++) {
                String role = "role-" + i;
                AuthGrpc.newBlockingStub(channels.get(i % 3))
                        .roleAdd(AuthRoleAddRequest.newBuilder().setName(role).build());
                assertThat(AuthGrpc.newBlockingStub(channels.get((i + 1) % 3))
                                .roleList(AuthRoleListRequest.getDefaultInstance())
                                .getRolesList())
                        .contains(role);
            }
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }

    private EtcdUnderTest.Ours leader() {
        return members.stream()
                .filter(member -> member.store().leadership().isSelf())
                .findFirst()
                .orElseThrow();
    }

    private String hash(EtcdUnderTest.Ours member) {
        return found(HASH, run(member, "endpoint", "hashkv", "-w", "json"));
    }

    private static String run(EtcdUnderTest.Ours member, String... arguments) {
        return member.etcdctl(List.of(arguments), "", LIMIT);
    }

    private static String found(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return matcher.group(1);
    }

    private static void await(BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime()).as("in time").isLessThan(deadline);
            Thread.onSpinWait();
        }
    }
}
