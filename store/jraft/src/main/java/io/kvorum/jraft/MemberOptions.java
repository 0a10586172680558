package io.kvorum.jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import io.kvorum.jraft.time.GcPauses;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.jraft.wire.PeerNetwork;
import io.kvorum.raft.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** JRaft's options for one member. They include the member's peer client, because JRaft passes them to {@link PeerRpcFactory}. */
final class MemberOptions extends NodeOptions {
    /**
     * The factor from this member's garbage collection pause to the election timeout. It allows for a leader whose heap is larger and
     * whose CPUs are busier than a follower's.
     */
    private static final int PAUSE_FACTOR = 3;
    /** The limit up to which garbage collection pauses extend the election timeout. It equals the election timeout of K3s. */
    private static final long MAX_EXTENDED_MILLIS = 5000;

    private final PeerClient client;
    private volatile @Nullable GcPauses pauses;

    MemberOptions(JRaftLogConfig config, PeerNetwork network) {
        this.client = new PeerClient(network);
        Path directory = config.directory();
        setLogUri(directory.resolve("log").toString());
        setRaftMetaUri(directory.resolve("meta").toString());
        setSnapshotUri(directory.resolve("snapshot").toString());
        setInitialConf(configuration(config.initialMembers()));
        long election = config.timings().election().toMillis();
        setElectionTimeoutMs((int) election);
        setSnapshotIntervalSecs(0);
        setDisableCli(true);
        setSharedTimerPool(true);
        setSharedElectionTimer(true);
        setSharedVoteTimer(true);
        setSharedStepDownTimer(true);
        setSharedSnapshotTimer(true);
        // JRaft holds its lock while it pings, so an unreachable peer must not delay an election.
        setRpcConnectTimeoutMs(150);
        setRpcDefaultTimeout((int) Math.max(1000, 4 * election));
        // This timeout covers the whole snapshot transfer. Each request has its own short timeout, and a broken
        // connection aborts the transfer.
        setRpcInstallSnapshotTimeout((int) Duration.ofHours(24).toMillis());
        setRpcProcessorThreadPoolSize(6);
        setRaftOptions(raftOptions(config));
    }

    private static Configuration configuration(List<Member> members) {
        var configuration = new Configuration();
        for (Member member : members) {
            if (member.isLearner()) {
                configuration.addLearner(PeerName.of(member));
            } else {
                configuration.addPeer(PeerName.of(member));
            }
        }
        return configuration;
    }

    private static RaftOptions raftOptions(JRaftLogConfig config) {
        var options = new RaftOptions();
        long election = config.timings().election().toMillis();
        options.setElectionHeartbeatFactor(
                (int) Math.max(1, election / config.timings().heartbeat().toMillis()));
        options.setMaxElectionDelayMs((int) election);
        options.setApplyBatch(256);
        options.setDisruptorBufferSize(4096);
        options.setMaxReplicatorInflightMsgs(64);
        options.setReplicatorPipeline(false); // the stream preserves the order of requests
        options.setMaxByteCountPerRpc(512 << 10);
        options.setEnableLogEntryChecksum(true);
        options.setSync(true);
        options.setSyncMeta(true);
        options.setOpenStatistics(false);
        return options;
    }

    /**
     * Makes the election timeout allow for the measured garbage collection pauses. Called after the JRaft node has started, because the
     * node must derive its heartbeat interval and timers from the configured timeout.
     */
    void allowFor(GcPauses measured) {
        pauses = measured;
    }

    /**
     * Returns the election timeout, extended to allow for garbage collection pauses. All members hold the same objects, so this member's
     * pauses show how long a healthy leader may not respond.
     */
    @Override
    public int getElectionTimeoutMs() {
        GcPauses measured = pauses;
        long extended =
                measured == null ? 0 : PAUSE_FACTOR * measured.expected().toMillis();
        return (int) Math.max(super.getElectionTimeoutMs(), Math.min(extended, MAX_EXTENDED_MILLIS));
    }

    /**
     * Returns how long a leader keeps its role without a response from a quorum. Commits need a quorum anyway, so stepping down before
     * another leader could be elected would only turn a brief stall into an election. Reads do not rely on this lease: each read
     * contacts a quorum.
     */
    @Override
    public int getLeaderLeaseTimeoutMs() {
        return 2 * getElectionTimeoutMs();
    }

    PeerClient client() {
        return client;
    }
}
