package io.kvorum.jraft.membership;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import io.kvorum.jraft.time.Deadline;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.jraft.wire.proto.ProgressRequest;
import io.kvorum.jraft.wire.proto.ProgressResponse;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.Progress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Runs membership changes on the leader, one at a time. Each may be retried after any failure. Thread-safe; calls block. */
public final class Membership {
    /** The timeout of a progress request. */
    private static final Duration ANSWER = Duration.ofSeconds(2);

    /** The time in which a learner must receive the entries that it lacks. Writes can wait for this long after its promotion. */
    private static final Duration CATCH_UP = Duration.ofSeconds(1);

    private static final Duration NUDGE = Duration.ofMillis(150);
    /** The time spent on connecting to a new member, which may not be running yet. */
    private static final Duration GREETING = Duration.ofSeconds(2);

    private final Node node;
    private final PeerClient client;
    private final String selfName;
    private final Supplier<List<Member>> latest;
    private final Semaphore turn = new Semaphore(1, true);

    public Membership(Node node, PeerClient client, String selfName, Supplier<List<Member>> latest) {
        this.node = node;
        this.client = client;
        this.selfName = selfName;
        this.latest = latest;
    }

    void addLearner(Member learner, Deadline deadline) {
        Optional<Member> known = find(learner.id());
        if (known.isPresent()) {
            if (!known.get().peerAddress().equals(learner.peerAddress())) {
                throw new IllegalArgumentException("member %s already exists at %s, not at %s; remove it first"
                        .formatted(learner.id(), known.get().peerAddress(), learner.peerAddress()));
            }
            return;
        }
        PeerId peer = PeerName.of(learner);
        greet(peer, deadline);
        change("add member %s".formatted(learner.id()), deadline, done -> node.addLearners(List.of(peer), done));
    }

    /** Connects in advance, because JRaft treats a peer as failed if its first handshake is slow. */
    private void greet(PeerId peer, Deadline deadline) {
        try {
            client.awaitFirstConnection(peer, deadline.atMost(GREETING).remaining());
        } catch (InterruptedException e) {
            throw deadline.interrupted("connect to " + PeerName.id(peer), e);
        }
    }

    private Optional<Member> find(MemberId id) {
        return latest.get().stream().filter(member -> member.id().equals(id)).findFirst();
    }

    public Optional<PeerId> nameOf(MemberId id) {
        return find(id).map(PeerName::of);
    }

    private Member known(MemberId id) {
        return find(id).orElseThrow(() ->
                new IllegalArgumentException("there is no member %s; add it as a learner first".formatted(id)));
    }

    /**
     * Promotes a learner to a voter. JRaft does this in two steps; after a crash between them, the member is absent from the
     * configuration and is added again as a learner.
     */
    void promote(MemberId id, Deadline deadline) {
        Member member = known(id);
        if (!member.isLearner()) {
            return;
        }
        PeerId peer = PeerName.of(member);
        requireCaughtUp(id, deadline);
        change(
                "remove member %s from the learners".formatted(id),
                deadline,
                done -> node.removeLearners(List.of(peer), done));
        try {
            change("add member %s to the voters".formatted(id), deadline, done -> node.addPeer(peer, done));
        } catch (LogUnavailable e) {
            restoreLearner(peer);
            throw e;
        }
    }

    private void restoreLearner(PeerId peer) {
        try {
            node.addLearners(List.of(peer), _ -> {});
        } catch (IllegalArgumentException _) {
            // It is a voter in a configuration that is not committed yet.
        }
    }

    /** Measures the time to catch up, because even a few large entries can take minutes on a slow link. */
    private void requireCaughtUp(MemberId id, Deadline deadline) {
        Progress progress = progress(id, deadline);
        long committed = progress.lastIndex() + progress.missing();
        Deadline end = deadline.atMost(CATCH_UP);
        while (progress.isCaughtUp() && progress.lastIndex() < committed && !end.isOver()) {
            deadline.pause("see member %s catch up".formatted(id));
            progress = progress(id, deadline);
        }
        if (!progress.isCaughtUp() || progress.lastIndex() < committed) {
            throw new LogUnavailable("member %s cannot be promoted yet: it is %d entries behind; try again later"
                    .formatted(id, progress.missing()));
        }
    }

    Progress progress(MemberId id, Deadline deadline) {
        PeerId peer = PeerName.of(known(id));
        try {
            return progress(id, peer, deadline);
        } catch (IllegalStateException e) {
            throw new LogUnavailable("this member's Raft log has stopped: " + e.getMessage(), e);
        }
    }

    private Progress progress(MemberId id, PeerId peer, Deadline deadline) {
        if (peer.toString().equals(selfName)) {
            return new Progress(node.getLastLogIndex(), node.getLastAppliedLogIndex(), 0);
        }
        var question = ProgressRequest.newBuilder().setServerId(selfName).build();
        Deadline end = deadline.atMost(ANSWER);
        try {
            var answer = client.ask(peer, question, end.remaining())
                    .get(end.remaining().toMillis() + 100, TimeUnit.MILLISECONDS);
            if (answer instanceof ProgressResponse progress) {
                long missing = Math.max(0, node.getLastCommittedIndex() - progress.getLastIndex());
                return new Progress(progress.getLastIndex(), progress.getAppliedIndex(), missing);
            }
            throw new LogUnavailable(
                    "unexpected response from member %s to a progress request: %s".formatted(id, answer));
        } catch (InterruptedException e) {
            throw deadline.interrupted("get the replication progress of member %s".formatted(id), e);
        } catch (ExecutionException | TimeoutException e) {
            throw new LogUnavailable(
                    "member %s did not report its replication progress (%s); check that it is running"
                            .formatted(id, e.getMessage()),
                    e);
        }
    }

    /** Polls the member's progress. Fails early if this member loses leadership. */
    void awaitCaughtUp(MemberId id, Deadline deadline) {
        while (node.isLeader(false)) {
            try {
                requireCaughtUp(id, deadline);
                return;
            } catch (LogUnavailable e) {
                deadline.pause("see member %s catch up: %s".formatted(id, e.getMessage()));
            }
        }
        throw new LogUnavailable("this member is no longer the leader");
    }

    void remove(MemberId id, Deadline deadline) {
        Optional<Member> member = find(id);
        if (member.isEmpty()) {
            return;
        }
        PeerId peer = PeerName.of(member.get());
        String what = "remove member %s".formatted(id);
        if (member.get().isLearner()) {
            change(what, deadline, done -> node.removeLearners(List.of(peer), done));
            return;
        }
        if (latest.get().stream().filter(other -> !other.isLearner()).count() == 1) {
            throw new IllegalArgumentException(
                    "member %s is the only voting member and cannot be removed".formatted(id));
        }
        if (peer.toString().equals(selfName) && handOver()) {
            throw new LogUnavailable("this member transferred leadership so that it can be removed by the new leader");
        }
        if (node.listPeers().contains(peer)) {
            change(what, deadline, done -> node.removePeer(peer, done));
            return;
        }
        // a repeated request, and JRaft is ahead of this member's view
        while (find(id).isPresent()) {
            deadline.pause(what);
        }
    }

    /** Transfers leadership, to avoid the election that a leader's own removal would cause. */
    private boolean handOver() {
        return node.transferLeadershipTo(PeerId.ANY_PEER).isOk();
    }

    /** Makes this member the only voter. Retries, because a newly elected leader is still busy with the first entry of its term. */
    public void resetToSelf(PeerId self, Deadline deadline) {
        while (true) {
            Status status = node.resetPeers(new Configuration(List.of(self)));
            if (status.isOk()) {
                return;
            }
            if (status.getRaftError() != RaftError.EBUSY) {
                throw new LogUnavailable("could not reset the cluster to this member: " + status.getErrorMsg());
            }
            deadline.pause("reset the cluster to this member: " + status.getErrorMsg());
        }
    }

    /** Starts a leadership transfer to a voter, which has one election timeout to take over. Returns the outcome so far. */
    public String transfer(MemberId to) {
        Member target = known(to);
        if (target.isLearner()) {
            throw new IllegalArgumentException("member %s is a learner and cannot become the leader".formatted(to));
        }
        Status status = node.transferLeadershipTo(PeerName.of(target));
        return status.isOk() ? "it did not become the leader" : String.valueOf(status.getErrorMsg());
    }

    /** Runs changes one at a time, in order of arrival. */
    void inTurn(String what, Deadline deadline, Runnable change) {
        try {
            if (!turn.tryAcquire(deadline.remaining().toNanos(), TimeUnit.NANOSECONDS)) {
                throw new LogUnavailable(
                        "could not %s in time: other membership changes are in progress".formatted(what));
            }
        } catch (InterruptedException e) {
            throw deadline.interrupted(what, e);
        }
        try {
            change.run();
        } finally {
            turn.release();
        }
    }

    private void change(String what, Deadline deadline, Consumer<Closure> start) {
        while (true) {
            Status status = attempt(what, deadline, start);
            if (status.isOk()) {
                return;
            }
            if (status.getRaftError() != RaftError.EBUSY) {
                throw new LogUnavailable(
                        "could not %s: %s (%s)".formatted(what, status.getErrorMsg(), status.getRaftError()));
            }
            deadline.pause(what + ": another membership change is in progress");
        }
    }

    /**
     * Waits for a membership change to finish, and proposes empty entries meanwhile. JRaft checks whether a new voter has caught up only
     * when entries are acknowledged, and misses an acknowledgement that arrived before the check started. Without further entries, JRaft
     * would wait forever.
     */
    private Status await(CompletableFuture<Status> ended, Deadline deadline)
            throws InterruptedException, ExecutionException, TimeoutException {
        while (true) {
            try {
                Duration wait = deadline.atMost(NUDGE).remaining();
                return ended.get(wait.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (deadline.isOver()) {
                    throw e;
                }
                nudge();
            }
        }
    }

    /** Proposes an empty entry, which state machines skip. */
    private void nudge() {
        try {
            node.apply(new Task(ByteBuffer.allocate(0), _ -> {}));
        } catch (IllegalStateException _) {
            // Stopping, or so many entries are in flight that no extra one is needed.
        }
    }

    private Status attempt(String what, Deadline deadline, Consumer<Closure> start) {
        var ended = new CompletableFuture<Status>();
        try {
            start.accept(ended::complete);
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new LogUnavailable("could not %s: %s".formatted(what, e.getMessage()), e);
        }
        try {
            return await(ended, deadline);
        } catch (TimeoutException e) {
            throw new LogUnavailable(
                    "could not %s in time; the change may still complete. Check that a majority of the members is running."
                            .formatted(what),
                    e);
        } catch (InterruptedException e) {
            throw deadline.interrupted(what, e);
        } catch (ExecutionException e) {
            throw new LogUnavailable("could not " + what, e);
        }
    }
}
