package io.kvorum.jraft.membership;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Message;
import io.kvorum.jraft.time.Deadline;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.PeerName;
import io.kvorum.jraft.wire.RequestFailed;
import io.kvorum.jraft.wire.proto.MemberPlace;
import io.kvorum.jraft.wire.proto.MembersRequest;
import io.kvorum.jraft.wire.proto.MembersResponse;
import io.kvorum.jraft.wire.proto.MembersResponse.Outcome;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.LogUnavailable;
import io.kvorum.raft.Member;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.Progress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts membership changes and queries on any member. The leader runs the requests. Other members forward them to the leader and retry
 * on failure, which is safe because each request is idempotent. Thread-safe; calls block.
 */
public final class MemberChanges {
    /** The limit on pending changes that were forwarded to this member. Further senders must retry. */
    private static final int MAX_HANDED_ON = 64;

    /** The time added to the sender's timeout, so that the leader's own error response arrives before the sender times out. */
    private static final Duration GRACE = Duration.ofMillis(200);

    /** After this time without a response, the request is resent to the leader or its successor. */
    private static final Duration ONE_ASK = Duration.ofSeconds(5);

    private final Node node;
    private final String selfName;
    private final Membership membership;
    private final PeerClient client;
    private final Supplier<@Nullable PeerId> leader;
    private final Consumer<PeerId> farewell;
    private final Semaphore handedOn = new Semaphore(MAX_HANDED_ON);

    public MemberChanges(
            Node node,
            String selfName,
            Membership membership,
            PeerClient client,
            Supplier<@Nullable PeerId> leader,
            Consumer<PeerId> farewell) {
        this.farewell = farewell;
        this.node = node;
        this.selfName = selfName;
        this.membership = membership;
        this.client = client;
        this.leader = leader;
    }

    public void addLearner(Member learner, Deadline deadline) {
        PeerId name = PeerName.of(learner);
        InetSocketAddress address = PeerName.address(name);
        var place = MemberPlace.newBuilder()
                .setId(learner.id().value())
                .setHost(address.getHostString())
                .setPort(address.getPort());
        var _ = run(question().setAddLearner(place), "add member " + learner.id(), deadline);
    }

    public void promote(MemberId id, Deadline deadline) {
        var _ = run(question().setPromote(id.value()), "promote member " + id, deadline);
    }

    public void remove(MemberId id, Deadline deadline) {
        var _ = run(question().setRemove(id.value()), "remove member " + id, deadline);
    }

    public Progress progress(MemberId id, Deadline deadline) {
        return run(
                question().setProgress(id.value()),
                "get the replication progress of member %s".formatted(id),
                deadline);
    }

    public void awaitCaughtUp(MemberId id, Deadline deadline) {
        var _ = run(question().setAwaitCaughtUp(id.value()), "see member %s catch up".formatted(id), deadline);
    }

    private MembersRequest.Builder question() {
        return MembersRequest.newBuilder().setServerId(selfName);
    }

    private Progress run(MembersRequest.Builder act, String what, Deadline deadline) {
        while (true) {
            MembersResponse answer = node.isLeader(false) ? here(act.build(), deadline) : atLeader(act, deadline);
            switch (answer.getOutcome()) {
                case DONE -> {
                    return new Progress(answer.getLastIndex(), answer.getAppliedIndex(), answer.getMissing());
                }
                case REFUSED -> throw new IllegalArgumentException(answer.getReason());
                case UNAVAILABLE -> throw new LogUnavailable(answer.getReason());
                case NOT_LEADER, UNKNOWN, UNRECOGNIZED -> deadline.pause("%s: %s".formatted(what, answer.getReason()));
            }
        }
    }

    private MembersResponse here(MembersRequest act, Deadline deadline) {
        try {
            return act(act, deadline).build();
        } catch (IllegalArgumentException e) {
            return answer(Outcome.REFUSED, e.getMessage());
        } catch (LogUnavailable e) {
            return answer(node.isLeader(false) ? Outcome.UNAVAILABLE : Outcome.NOT_LEADER, e.getMessage());
        }
    }

    private MembersResponse.Builder act(MembersRequest act, Deadline deadline) {
        switch (act.getActCase()) {
            case ADD_LEARNER -> {
                MemberPlace place = act.getAddLearner();
                var learner = new Member(
                        new MemberId(place.getId()), PeerName.address(place.getHost(), place.getPort()), true);
                membership.inTurn(
                        "add member " + learner.id(), deadline, () -> membership.addLearner(learner, deadline));
            }
            case PROMOTE -> {
                var id = new MemberId(act.getPromote());
                membership.inTurn("promote member " + id, deadline, () -> membership.promote(id, deadline));
            }
            case REMOVE -> {
                var id = new MemberId(act.getRemove());
                Optional<PeerId> peer = membership.nameOf(id);
                membership.inTurn("remove member " + id, deadline, () -> membership.remove(id, deadline));
                peer.ifPresent(farewell); // otherwise it would find out only at its next request
            }
            case PROGRESS -> {
                Progress progress = membership.progress(new MemberId(act.getProgress()), deadline);
                return MembersResponse.newBuilder()
                        .setOutcome(Outcome.DONE)
                        .setLastIndex(progress.lastIndex())
                        .setAppliedIndex(progress.appliedIndex())
                        .setMissing(progress.missing());
            }
            case AWAIT_CAUGHT_UP -> membership.awaitCaughtUp(new MemberId(act.getAwaitCaughtUp()), deadline);
            case ACT_NOT_SET -> throw new IllegalArgumentException("the request is from a later release");
        }
        return MembersResponse.newBuilder().setOutcome(Outcome.DONE);
    }

    private MembersResponse atLeader(MembersRequest.Builder act, Deadline deadline) {
        PeerId asked = leader.get();
        if (asked == null) {
            return answer(Outcome.NOT_LEADER, "there is no leader; check that a majority of the members is running");
        }
        Deadline once = deadline.atMost(ONE_ASK);
        act.setTimeoutMillis(Math.max(1, once.remaining().toMillis()));
        Duration wait = once.remaining().plus(GRACE);
        try {
            return answer(client.ask(asked, act.build(), wait).get(wait.toMillis(), TimeUnit.MILLISECONDS), deadline);
        } catch (InterruptedException e) {
            throw deadline.interrupted("send the request to the leader", e);
        } catch (TimeoutException e) {
            return answer(Outcome.NOT_LEADER, "the leader did not respond");
        } catch (ExecutionException e) {
            String reason =
                    e.getCause() instanceof RequestFailed failed ? failed.getMessage() : String.valueOf(e.getCause());
            return answer(
                    Outcome.NOT_LEADER,
                    "the request to the leader %s failed: %s".formatted(PeerName.id(asked), reason));
        }
    }

    /** A leader's timeout is retryable while the overall deadline has not passed. */
    private static MembersResponse answer(Message message, Deadline deadline) {
        return switch (message) {
            case MembersResponse answer
            when answer.getOutcome() == Outcome.UNAVAILABLE
                    && answer.getReason().startsWith(Deadline.TIME_IS_OVER)
                    && !deadline.isOver() -> answer(Outcome.NOT_LEADER, answer.getReason());
            case MembersResponse answer -> answer;
            case RpcRequests.ErrorResponse error -> answer(Outcome.NOT_LEADER, error.getErrorMsg());
            default -> answer(Outcome.UNAVAILABLE, "unexpected response from the leader: " + message.getClass());
        };
    }

    private static MembersResponse answer(Outcome outcome, @Nullable String reason) {
        return MembersResponse.newBuilder()
                .setOutcome(outcome)
                .setReason(String.valueOf(reason))
                .build();
    }

    /** Handles a request that another member forwarded to this leader, on a separate thread. */
    public void takeHandedOn(MembersRequest request, Consumer<Message> reply) {
        if (!node.isLeader(false)) {
            reply.accept(answer(Outcome.NOT_LEADER, "the member is no longer the leader"));
            return;
        }
        if (!handedOn.tryAcquire()) {
            reply.accept(answer(Outcome.NOT_LEADER, "too many membership changes are queued at the leader"));
            return;
        }
        Deadline deadline = Deadline.in(Duration.ofMillis(request.getTimeoutMillis()));
        Threads.start("members-change", () -> {
            try {
                reply.accept(here(request, deadline));
            } finally {
                handedOn.release();
            }
        });
    }
}
