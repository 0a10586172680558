package io.kvorum.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.kvorum.jraft.storage.DiskSpaceGuard;
import io.kvorum.jraft.wire.PeerClient;
import io.kvorum.jraft.wire.RequestFailed;
import io.kvorum.jraft.wire.ResponseCallback;
import io.kvorum.jraft.wire.proto.ForwardRequest;
import io.kvorum.jraft.wire.proto.ForwardResponse;
import io.kvorum.raft.Proposal;
import io.kvorum.raft.Proposal.Rejection;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entries proposed at this member, locally or forwarded by followers. Bounded in number and size. Each is eventually committed or
 * rejected. Thread-safe.
 */
final class Proposals {
    /** The time to wait for the leader's result of a forwarded entry. */
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration AWAIT_LEADER = Duration.ofSeconds(1);
    /**
     * The time for which an entry is retried while the leader is busy. This member already limits its proposals, so retrying only delays
     * a burst until the leader has capacity.
     */
    private static final Duration AWAIT_SPACE = Duration.ofSeconds(5);

    private static final long AGAIN_AFTER_MILLIS = 20;

    private static final int ALL = 1;
    /** Forwarded entries may use only half of the limit, because they can wait at their sender. The rest is for the leader's clients. */
    private static final int HALF = 2;

    private final JRaftLogConfig.Limits limits;
    private final Node node;
    private final String selfName;
    private final PeerClient client;
    private final Supplier<@Nullable PeerId> leader;
    private final Executor rejections;
    private final ScheduledExecutorService timers;
    private final DiskSpaceGuard space;
    private final UndecidedEntries undecided;
    private final SharedSync sharedSync;
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final Set<Ticket> open = ConcurrentHashMap.newKeySet();
    private volatile @Nullable String stopped;

    Proposals(
            JRaftLogConfig.Limits limits,
            Node node,
            String selfName,
            PeerClient client,
            Supplier<@Nullable PeerId> leader,
            Executor rejections,
            ScheduledExecutorService timers,
            DiskSpaceGuard space,
            UndecidedEntries undecided) {
        this.space = space;
        this.undecided = undecided;
        this.limits = limits;
        this.node = node;
        this.selfName = selfName;
        this.client = client;
        this.leader = leader;
        this.rejections = rejections;
        this.timers = timers;
        this.sharedSync = new SharedSync(
                (task, delay) -> timers.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS), System::nanoTime);
    }

    void propose(Proposal proposal) {
        int size = proposal.entry().length();
        if (size > limits.entryBytes()) {
            throw new IllegalArgumentException(
                    "an entry of %d bytes exceeds the limit of %d".formatted(size, limits.entryBytes()));
        }
        String why = stopped;
        if (why != null) {
            reject(proposal, new Rejection.Stopped(why));
            return;
        }
        Optional<String> shortage = space.shortage();
        if (shortage.isPresent()) {
            reject(proposal, new Rejection.DiskFull(shortage.get()));
            return;
        }
        if (enter(size, ALL)) {
            hand(new Ticket(proposal));
        } else {
            reject(proposal, new Rejection.Busy());
        }
    }

    private boolean enter(int size, int share) {
        int entriesNow = count.incrementAndGet();
        long bytesNow = bytes.addAndGet(size);
        if (entriesNow > limits.proposals() / share || bytesNow > limits.proposalBytes() / share) {
            leave(size);
            return false;
        }
        return true;
    }

    private void leave(int size) {
        count.decrementAndGet();
        bytes.addAndGet(-size);
    }

    private void hand(Ticket ticket) {
        open.add(ticket);
        if (node.isLeader(false)) {
            offer(ticket.proposal.entry().asReadOnlyBuffer(), ticket.proposal.canWait(), end -> handed(ticket, end));
            return;
        }
        PeerId peer = leader.get();
        if (peer == null) {
            ticket.ended(Optional.of(new Rejection.NoLeader()));
        } else {
            forward(ticket, peer);
        }
    }

    private interface End {
        /** Reports the outcome. The rejection is empty if the entry was committed. */
        void ended(Optional<Rejection> rejection);
    }

    private void offer(ByteBuffer entry, boolean canWait, End end) {
        // JRaft needs an array-backed buffer.
        ByteBuffer copy = ByteBuffer.allocate(entry.remaining()).put(entry).flip();
        sharedSync.add(canWait, () -> append(copy, end));
    }

    private void append(ByteBuffer entry, End end) {
        Closure done = status -> end.ended(rejection(status));
        try {
            node.apply(new Task(entry, done));
        } catch (IllegalStateException _) {
            end.ended(Optional.of(new Rejection.Stopped("this member is stopping")));
        }
    }

    private static Optional<Rejection> rejection(Status status) {
        if (status.isOk()) {
            return Optional.empty();
        }
        String text = String.valueOf(status.getErrorMsg());
        return Optional.of(
                switch (status.getRaftError()) {
                    case EBUSY -> new Rejection.Busy();
                    case ENODESHUTDOWN -> new Rejection.Stopped(text);
                    // JRaft also reports EPERM for entries that are in the log when leadership is lost. Those entries
                    // may still be committed.
                    case EPERM ->
                        text.startsWith("Is not leader") ? new Rejection.NoLeader() : new Rejection.Unknown(text);
                    default -> new Rejection.Unknown(text);
                });
    }

    private void forward(Ticket ticket, PeerId peer) {
        ByteString entry =
                UnsafeByteOperations.unsafeWrap(ticket.proposal.entry().asReadOnlyBuffer());
        var request = ForwardRequest.newBuilder()
                .setServerId(selfName)
                .setEntry(entry)
                .setCanWait(ticket.proposal.canWait())
                .build();
        client.ask(peer, request, FORWARD_TIMEOUT, new ResponseCallback() {
            @Override
            public void arrived(Message response) {
                handed(ticket, rejection(response));
            }

            @Override
            public void failed(RequestFailed failure) {
                handed(ticket, Optional.of(rejection(failure)));
            }
        });
    }

    /**
     * Handles the result of passing an entry to the leader. Retries briefly if the leader was unreachable, no longer the leader,
     * transferring leadership or busy. If the outcome is unknown, delays the rejection, because the next leader may have the entry.
     */
    private void handed(Ticket ticket, Optional<Rejection> rejection) {
        Duration timeout = rejection.map(Proposals::timeout).orElse(Duration.ZERO);
        if (stopped == null && System.nanoTime() - ticket.begunNanos < timeout.toNanos()) {
            timers.schedule(() -> hand(ticket), AGAIN_AFTER_MILLIS, TimeUnit.MILLISECONDS);
        } else if (stopped == null && rejection.orElse(null) instanceof Rejection.Unknown) {
            undecided.add(() -> ticket.ended(rejection));
        } else {
            ticket.ended(rejection);
        }
    }

    private static Duration timeout(Rejection rejection) {
        return switch (rejection) {
            case Rejection.NoLeader _ -> AWAIT_LEADER;
            case Rejection.Busy _ -> AWAIT_SPACE;
            case Rejection.Unknown _, Rejection.DiskFull _, Rejection.Stopped _ -> Duration.ZERO;
        };
    }

    private static Optional<Rejection> rejection(Message answer) {
        return switch (answer) {
            case ForwardResponse forwarded ->
                switch (forwarded.getOutcome()) {
                    case COMMITTED -> Optional.empty();
                    case NO_LEADER -> Optional.of(new Rejection.NoLeader());
                    case BUSY -> Optional.of(new Rejection.Busy());
                    case STOPPED -> Optional.of(new Rejection.NoLeader());
                    case UNKNOWN, UNRECOGNIZED -> Optional.of(new Rejection.Unknown(forwarded.getReason()));
                };
            case RpcRequests.ErrorResponse error ->
                Optional.of(
                        error.getErrorCode() == RaftError.EBUSY.getNumber()
                                ? new Rejection.Busy()
                                : new Rejection.Unknown(error.getErrorMsg()));
            default -> Optional.of(new Rejection.Unknown("unexpected response from the leader: " + answer.getClass()));
        };
    }

    private static Rejection rejection(RequestFailed failure) {
        return failure.reach() == RequestFailed.Reach.NOT_SENT
                ? new Rejection.NoLeader()
                : new Rejection.Unknown("the entry was forwarded to the leader, then: " + failure.getMessage());
    }

    /** Handles an entry that another member forwarded to this leader. Does not block. */
    void takeForwarded(ForwardRequest request, Consumer<ForwardResponse> reply) {
        if (!node.isLeader(false) || space.shortage().isPresent()) {
            reply.accept(response(Optional.of(new Rejection.NoLeader())));
            return;
        }
        int size = request.getEntry().size();
        if (!enter(size, HALF)) {
            reply.accept(response(Optional.of(new Rejection.Busy())));
            return;
        }
        AtomicBoolean ended = new AtomicBoolean();
        offer(request.getEntry().asReadOnlyByteBuffer(), request.getCanWait(), end -> {
            if (ended.compareAndSet(false, true)) {
                leave(size);
                reply.accept(response(end));
            }
        });
    }

    private static ForwardResponse response(Optional<Rejection> rejection) {
        var response = ForwardResponse.newBuilder();
        if (rejection.isEmpty()) {
            return response.setOutcome(ForwardResponse.Outcome.COMMITTED).build();
        }
        return switch (rejection.get()) {
            case Rejection.NoLeader _ ->
                response.setOutcome(ForwardResponse.Outcome.NO_LEADER).build();
            case Rejection.Busy _ ->
                response.setOutcome(ForwardResponse.Outcome.BUSY).build();
            case Rejection.Unknown(String reason) ->
                response.setOutcome(ForwardResponse.Outcome.UNKNOWN)
                        .setReason(reason)
                        .build();
            case Rejection.DiskFull(String reason) ->
                response.setOutcome(ForwardResponse.Outcome.STOPPED)
                        .setReason(reason)
                        .build();
            case Rejection.Stopped(String reason) ->
                response.setOutcome(ForwardResponse.Outcome.STOPPED)
                        .setReason(reason)
                        .build();
        };
    }

    /** Rejects all further proposals. */
    void stop(String reason) {
        stopped = reason;
    }

    /** Fails the remaining proposals. Called when they can no longer complete. */
    void abandon() {
        open.forEach(
                ticket -> ticket.ended(Optional.of(new Rejection.Unknown("this member stopped during the request"))));
    }

    private void reject(Proposal proposal, Rejection rejection) {
        try {
            rejections.execute(() -> proposal.rejected(rejection));
        } catch (RejectedExecutionException _) {
            proposal.rejected(rejection);
        }
    }

    private final class Ticket {
        private final Proposal proposal;
        private final AtomicBoolean ended = new AtomicBoolean();
        private final long begunNanos = System.nanoTime();

        Ticket(Proposal proposal) {
            this.proposal = proposal;
        }

        void ended(Optional<Rejection> rejection) {
            if (ended.compareAndSet(false, true)) {
                open.remove(this);
                leave(proposal.entry().length());
                rejection.ifPresent(r -> reject(proposal, r));
            }
        }
    }
}
