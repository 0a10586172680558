package io.kvorum.jraft;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.jraft.time.GcPauses;
import io.kvorum.jraft.wire.AddressBook;
import io.kvorum.jraft.wire.MemberInstances;
import io.kvorum.jraft.wire.PeerNetwork;
import io.kvorum.jraft.wire.PeerSecurity;
import io.kvorum.jraft.wire.StoredClusterId;
import io.kvorum.raft.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemberOptionsTest {
    @TempDir
    Path directory;

    private MemberOptions options() {
        Member self = TestMember.voter(1);
        var plain = new PeerSecurity.PlainOnLoopback();
        JRaftLogConfig config = TestMember.config(directory, self, List.of(self), plain);
        var addresses = new AddressBook(directory.resolve("addresses"), self.id(), self.peerAddress());
        var cluster = new StoredClusterId(directory.resolve("cluster"), 7, List.of(self));
        try (ScheduledExecutorService timers = Executors.newSingleThreadScheduledExecutor();
                var network = new PeerNetwork(
                        self.id(),
                        self.peerAddress(),
                        plain,
                        timers,
                        addresses,
                        cluster,
                        new MemberInstances(directory.resolve("instances"), self.id()))) {
            return new MemberOptions(config, network);
        }
    }

    private int electionTimeoutAfterPause(long millis) {
        MemberOptions options = options();
        options.allowFor(new GcPauses(() -> new GcPauses.Totals(1, millis), () -> 0));
        return options.getElectionTimeoutMs();
    }

    @Test
    void leaderWithoutQuorumStepsDownOnlyWhenAnotherCouldHaveBeenElected() {
        MemberOptions options = options();

        int latestElection =
                options.getElectionTimeoutMs() + options.getRaftOptions().getMaxElectionDelayMs();
        assertThat(options.getLeaderLeaseTimeoutMs()).isGreaterThanOrEqualTo(latestElection);
    }

    @Test
    void longGarbageCollectionsExtendTheElectionTimeoutUpToFiveSeconds() {
        assertThat(electionTimeoutAfterPause(50)).isEqualTo(options().getElectionTimeoutMs());
        assertThat(electionTimeoutAfterPause(900)).isEqualTo(2700);
        assertThat(electionTimeoutAfterPause(60_000)).isEqualTo(5000);
    }
}
