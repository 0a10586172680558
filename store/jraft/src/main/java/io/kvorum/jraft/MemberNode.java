package io.kvorum.jraft;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.NodeInternals;
import com.alipay.sofa.jraft.core.ReplicatorType;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcResponseClosure;
import com.alipay.sofa.jraft.rpc.impl.AbstractClientService;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.model.task.Threads;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** JRaft's node, extended with behavior that it lacks. Thread-safe. */
final class MemberNode extends NodeImpl {
    private final LongSupplier term;
    private volatile boolean lacksElectionTimer;

    /** @param term returns the current term, which changes only under the node's write lock */
    MemberNode(String group, PeerId name, LongSupplier term) {
        super(group, name);
        this.term = term;
    }

    @Override
    public boolean init(NodeOptions options) {
        boolean isStarted = super.init(options);
        lacksElectionTimer = isStarted && NodeInternals.isLearner(this);
        return isStarted;
    }

    /** Starts the election timer of a member that started as a learner and has been promoted. JRaft would wait for the next leader. */
    void ensureElectionTimer() {
        if (!lacksElectionTimer) {
            return;
        }
        writeLock.lock();
        try {
            lacksElectionTimer = NodeInternals.isLearner(this);
            if (!lacksElectionTimer && getNodeState() == State.STATE_FOLLOWER) {
                NodeInternals.restartElectionTimeout(this);
            }
        } finally {
            writeLock.unlock();
        }
    }

    /**
     * Lets a former leader start elections. If the only voter steps down while it adds a second one, JRaft then finds a quorum in the old
     * configuration and records a leader lease that never expires.
     */
    void endLeaderLease() {
        writeLock.lock();
        try {
            if (getNodeState() == State.STATE_FOLLOWER && getLeaderId() == null) {
                NodeInternals.restartElectionTimeout(this);
            }
        } finally {
            writeLock.unlock();
        }
    }

    /** Returns the peer client, which JRaft has only after its start. */
    private PeerClient client() {
        return (PeerClient) ((AbstractClientService) getRpcService()).getRpcClient();
    }

    /** Shuts the node down. Returns false if it has not stopped within the timeout. */
    boolean stop(Duration timeout) throws InterruptedException {
        shutdown();
        return Threads.start("raft-stop", () -> {
                    try {
                        join();
                    } catch (InterruptedException _) {
                        Thread.currentThread().interrupt();
                    }
                })
                .join(timeout);
    }

    /** JRaft would forward a peer's request in that peer's name, which the leader rejects by closing the connection. */
    @Override
    public void handleReadIndexRequest(ReadIndexRequest request, RpcResponseClosure<ReadIndexResponse> done) {
        readLock.lock();
        try {
            boolean isOwn = request.getServerId().equals(getServerId().toString());
            if (isOwn) {
                super.handleReadIndexRequest(FollowerReads.withTerm(request, term.getAsLong()), done);
            } else if (isLeader(false)) {
                super.handleReadIndexRequest(
                        FollowerReads.atLeader(request, getServerId(), term.getAsLong(), listPeers()), done);
            } else {
                done.run(new Status(RaftError.EPERM, "this member is not the leader"));
            }
        } finally {
            readLock.unlock();
        }
    }

    /**
     * Starts replication to the members that this leader is not replicating to. JRaft records the members that were unreachable when
     * this leader was elected, but discards that record during a leadership transfer. If the transfer fails, those members would receive
     * nothing until the next election. Members that are still unreachable are recorded again.
     */
    void replicateToAll() {
        writeLock.lock();
        try {
            if (isLeader(false)) {
                ReplicatorGroup replicators = client().replicators();
                replicate(replicators, listPeers(), ReplicatorType.Follower);
                replicate(replicators, listLearners(), ReplicatorType.Learner);
            }
        } finally {
            writeLock.unlock();
        }
    }

    private void replicate(ReplicatorGroup replicators, List<PeerId> peers, ReplicatorType type) {
        for (PeerId peer : peers) {
            if (!peer.equals(getServerId()) && !replicators.contains(peer)) {
                var _ = replicators.addReplicator(peer, type, false);
            }
        }
    }
}
