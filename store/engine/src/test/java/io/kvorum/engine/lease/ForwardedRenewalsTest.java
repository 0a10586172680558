package io.kvorum.engine.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.engine.CommitTest;
import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.SimulatedLog;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.request.AuthCheck;
import io.kvorum.model.Bytes;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ForwardedRenewalsTest {
    private static final LeaseId LEASE = new LeaseId(7);

    @TempDir
    Path directory;

    private static ForwardedRenewals follower(UnaryOperator<Bytes> leader) {
        return new ForwardedRenewals(
                () -> new Leadership(1, new MemberId(1), false), (_, question) -> leader.apply(question));
    }

    @Test
    void currentLeaderRenewsALeaseWithoutALogEntry() {
        var log = new SimulatedLog(1);
        var nanos = new AtomicLong();
        try (EmbeddedStore leader =
                EmbeddedStore.open(EngineConfig.in(directory), log, InstantSource.system(), nanos::get)) {
            Leases leases = leader.leases();
            ForwardedRenewals follower =
                    follower(question -> ForwardedRenewals.answer(question, leases::renewInMemory));
            leases.grant(LEASE, 60, AuthCheck.ANYONE);
            // A member that learns of its election later would add a grace period to the lease.
            CommitTest.await(() -> follower.renewAtLeader(LEASE));
            nanos.addAndGet(Duration.ofSeconds(40).toNanos());

            CommitTest.await(() -> follower.renewAtLeader(LEASE));
            assertThat(leases.state(LEASE).remainingSeconds()).isEqualTo(60);
            assertThat(leader.memberStatus().appliedIndex()).isEqualTo(1);
            assertThat(follower.renewAtLeader(new LeaseId(8))).isFalse();

            log.loseQuorum();
            assertThat(follower.renewAtLeader(LEASE)).isFalse();
        }
    }

    @Test
    void leaderWithoutTheLeaseOrWithoutAConnectionConfirmsNothing() {
        assertThat(follower(_ -> Bytes.EMPTY).renewAtLeader(LEASE)).isFalse();
        assertThat(follower(_ -> {
                            throw new LogUnavailable("off");
                        })
                        .renewAtLeader(LEASE))
                .isFalse();
    }
}
