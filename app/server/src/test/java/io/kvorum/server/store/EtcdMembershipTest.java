package io.kvorum.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.controlplane.EmbeddedStoreStartup;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.jraft.JRaftLog;
import io.kvorum.jraft.JRaftLogConfig;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.membership.EtcdMemberManager;
import io.kvorum.membership.EtcdMembership;
import io.kvorum.membership.KnownServersFile;
import io.kvorum.membership.MemberIdentity;
import io.kvorum.membership.ReplacementPolicy;
import io.kvorum.membership.Seats;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.host.FreePorts;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.supervisor.StoreMembers.StoreMember;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class EtcdMembershipTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final MemberIdentity FIRST = new MemberIdentity(new MemberId(1), "h1-01234567", 1);
    private static final MemberId SECOND = new MemberId(2);

    @TempDir
    private Path directory;

    private final ShutdownStack parts = new ShutdownStack();
    private EmbeddedStore first;
    private InetSocketAddress addedAt;

    @BeforeEach
    void addASecondMemberThatNeverStarted() throws IOException, InterruptedException {
        InetSocketAddress address = FreePorts.address();
        first = open(log(FIRST.id(), address, List.of(new Member(FIRST.id(), address, false))));
        assertThat(EmbeddedStoreStartup.awaitLeader(first, TIMEOUT)).isTrue();
        addedAt = FreePorts.address();
        first.members().add(SECOND, urls(addedAt), false);
    }

    @AfterEach
    void stop() {
        parts.close();
    }

    @Test
    void otherServersHaveTheConfiguredApiPort() {
        try (var membership = new EtcdMembership(directory, first, FIRST, 7443, true)) {
            membership.start();
            assertThat(membership.otherServers()).containsExactly("https://127.0.0.1:7443");
        }
        assertThat(KnownServersFile.in(directory)).content().endsWith("\nhttps://127.0.0.1:7443\n");
    }

    @Test
    void interruptedJoinResumesAtANewAddress() throws IOException {
        InetSocketAddress moved = FreePorts.address();
        JRaftLog log = log(SECOND, moved, List.of());
        log.resumeJoin(addedAt);
        EmbeddedStore second = open(log);
        var request = new StoreMember(SECOND.toString(), "h2-89abcdef", urls(moved), List.of(), true);

        List<StoreMember> members = new EtcdMemberManager(
                        first.members(), FIRST.clusterId(), new Seats(first, ReplacementPolicy.NONE))
                .join("h2", request);

        assertThat(members).extracting(StoreMember::peerUrls).hasSize(2).contains(urls(addedAt));
        assertThat(second.members().awaitVote(SECOND, TIMEOUT)).isTrue();
    }

    private JRaftLog log(MemberId id, InetSocketAddress address, List<Member> initial) {
        return JRaftLog.open(new JRaftLogConfig(
                directory.resolve(id + "/wal"),
                id,
                address,
                address,
                initial,
                JRaftLogConfig.Timings.DEFAULT,
                1000,
                new PeerSecurity.PlainOnLoopback(),
                JRaftLogConfig.Limits.DEFAULT));
    }

    private EmbeddedStore open(JRaftLog log) {
        Path state = directory.resolve(log.self() + "/state");
        return parts.started("store", EmbeddedStore.open(EngineConfig.in(state), log, InstantSource.system()));
    }

    private static List<String> urls(InetSocketAddress address) {
        return List.of("https://127.0.0.1:" + address.getPort());
    }
}
