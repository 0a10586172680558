package io.kvorum.jraft.wire;

import com.alipay.sofa.jraft.ReplicatorGroup;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.InvokeTimeoutException;
import com.alipay.sofa.jraft.error.RemotingException;
import com.alipay.sofa.jraft.option.RpcOptions;
import com.alipay.sofa.jraft.rpc.InvokeCallback;
import com.alipay.sofa.jraft.rpc.InvokeContext;
import com.alipay.sofa.jraft.rpc.RpcClient;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.MemberId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** JRaft's RPC client for one member. Thread-safe. */
public final class PeerClient implements RpcClient {
    private static final long SWEEP_MILLIS = 50;
    /** The connection timeout. It is long because a handshake on an overloaded host takes seconds. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private final PeerNetwork network;
    private final Map<String, PeerLink> links = new ConcurrentHashMap<>();
    private final AtomicBoolean sweeping = new AtomicBoolean();
    private volatile @Nullable ReplicatorGroup replicators;
    private volatile Runnable onQuiet = () -> {};
    private volatile Consumer<PeerId> onConnected = _ -> {};
    private volatile UnaryOperator<AppendEntriesRequest> beforeEntries = UnaryOperator.identity();
    private volatile boolean stopped;

    public PeerClient(PeerNetwork network) {
        this.network = network;
    }

    @Override
    public boolean init(RpcOptions options) {
        return true;
    }

    @Override
    public void shutdown() {
        stopped = true;
        links.values().forEach(PeerLink::close);
    }

    @Override
    public void registerConnectEventListener(ReplicatorGroup group) {
        replicators = group;
    }

    @Override
    public boolean checkConnection(Endpoint endpoint) {
        return link(endpoint).isReady();
    }

    @Override
    public boolean checkConnection(Endpoint endpoint, boolean createIfAbsent) {
        PeerLink link = link(endpoint);
        if (createIfAbsent) {
            link.connect();
        }
        return link.isReady();
    }

    @Override
    public void closeConnection(Endpoint endpoint) {
        PeerLink link = links.remove(endpoint.toString());
        if (link != null) {
            link.close();
        }
    }

    private PeerLink link(Endpoint endpoint) {
        return links.computeIfAbsent(endpoint.toString(), name -> {
            PeerId peer = new PeerId(endpoint, 0);
            return new PeerLink(network, peer, TIMEOUT, () -> connected(peer), () -> onQuiet.run());
        });
    }

    /** JRaft's replicators, which it sets during startup. */
    public ReplicatorGroup replicators() {
        return Objects.requireNonNull(replicators, "the Raft node has not started");
    }

    /** Makes JRaft start replicating to a previously unreachable peer. Takes JRaft's locks, so it must not run on a network thread. */
    private void connected(PeerId peer) {
        ReplicatorGroup group = replicators;
        if (group != null && !stopped) {
            surely(() -> {
                onConnected.accept(peer);
                group.checkReplicator(peer, true);
            });
        }
    }

    @Override
    public Object invokeSync(Endpoint endpoint, Object request, @Nullable InvokeContext context, long timeoutMs)
            throws InterruptedException, RemotingException {
        PeerLink link = link(endpoint);
        // JRaft calls this with its lock held: wait for a first connection only, fail at once otherwise.
        link.awaitFirst(Duration.ofMillis(timeoutMs));
        var answer = new CompletableFuture<Object>();
        invokeAsync(
                endpoint,
                request,
                context,
                (result, failure) -> {
                    if (failure == null) {
                        answer.complete(result);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                },
                timeoutMs);
        try {
            return answer.get(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw new RemotingException(e.getCause());
        } catch (TimeoutException _) {
            throw new InvokeTimeoutException("no response from %s within %d ms".formatted(endpoint, timeoutMs));
        }
    }

    @Override
    public void invokeAsync(
            Endpoint endpoint,
            Object request,
            @Nullable InvokeContext context,
            InvokeCallback callback,
            long timeoutMs) {
        Executor executor = callback.executor() == null ? this::surely : callback.executor();
        Message message = request instanceof AppendEntriesRequest append && append.getEntriesCount() > 0
                ? beforeEntries.apply(append)
                : (Message) request;
        PeerLink link = link(endpoint);
        ask(link, message, Duration.ofMillis(timeoutMs), new ResponseCallback() {
            @Override
            public void arrived(Message answer) {
                if (message instanceof AppendEntriesRequest append
                        && answer instanceof AppendEntriesResponse appended) {
                    link.responded(append, appended);
                }
                executor.execute(() -> callback.complete(answer, null));
            }

            @Override
            public void failed(RequestFailed failure) {
                RemotingException cause = failure.reach() == RequestFailed.Reach.TIMED_OUT
                        ? new InvokeTimeoutException(failure.getMessage())
                        : new RemotingException(failure.getMessage());
                executor.execute(() -> callback.complete(null, cause));
            }
        });
    }

    /** Waits until the first connection attempt to a new peer has succeeded or failed. */
    public void awaitFirstConnection(PeerId peer, Duration atMost) throws InterruptedException {
        link(peer.getEndpoint()).awaitFirst(atMost);
    }

    /** Sends a Kvorum-specific request to a peer. The future completes with the response or an {@link RequestFailed}. */
    public CompletableFuture<Message> ask(PeerId peer, Message request, Duration timeout) {
        var answered = new CompletableFuture<Message>();
        ask(link(peer.getEndpoint()), request, timeout, new ResponseCallback() {
            @Override
            public void arrived(Message answer) {
                surely(() -> answered.complete(answer));
            }

            @Override
            public void failed(RequestFailed failure) {
                surely(() -> answered.completeExceptionally(failure));
            }
        });
        return answered;
    }

    /** Sends a request. The callback may run on a network thread, so it must not block. */
    public void ask(PeerId peer, Message request, Duration timeout, ResponseCallback callback) {
        ask(link(peer.getEndpoint()), request, timeout, callback);
    }

    /** Runs the callback even if the member's thread pool rejects it. */
    private void surely(Runnable telling) {
        try {
            network.workers().execute(telling);
        } catch (RejectedExecutionException _) {
            Threads.start("peer-answer", telling);
        }
    }

    /** Calls back on a network thread whenever a peer has acknowledged all its entries in flight. */
    public void whenQuiet(Runnable callback) {
        onQuiet = callback;
    }

    /** Sets a function that may modify each AppendEntries request before it is sent. */
    public void beforeEntries(UnaryOperator<AppendEntriesRequest> change) {
        beforeEntries = change;
    }

    /** Calls back whenever a connection to a peer is established. */
    public void whenConnected(Consumer<PeerId> callback) {
        onConnected = callback;
    }

    /** Closes all connections. They are reopened on demand, if still allowed. */
    public void dropAll(String reason) {
        links.values().forEach(link -> link.drop(reason));
    }

    /**
     * Fails the pending requests to former leaders once they are older than the timeout. A host that loses power does not close its
     * connections, whereas a leader that has transferred its role still responds.
     */
    public void leaderChanged(MemberId leader, Duration timeout) {
        links.values().forEach(link -> link.leaderChanged(leader, timeout));
    }

    /** Redials the members that were unreachable at their old address. */
    public void dialAgain(List<MemberId> moved) {
        links.forEach((name, link) -> {
            if (!stopped && moved.contains(PeerName.id(name))) {
                link.dialAgain();
            }
        });
    }

    /** The reason why the last attempt to connect to the member failed; empty if it succeeded or none was made. */
    public Optional<String> connectFailure(MemberId member) {
        return Optional.ofNullable(network.connectFailures().get(member));
    }

    /** The peers that have responded to entries or heartbeats of this member. */
    public List<FollowerReport> followers() {
        return links.values().stream().flatMap(link -> link.report().stream()).toList();
    }

    /** Returns true if the peer is connected and has no entries in flight. */
    public boolean isQuiet(PeerId peer) {
        PeerLink link = link(peer.getEndpoint());
        return link.isReady() && !link.hasAppendsUnderWay();
    }

    private void ask(PeerLink link, Message request, Duration timeout, ResponseCallback answer) {
        link.ask(request, System.nanoTime() + timeout.toNanos(), answer);
        sweepSoon();
    }

    /**
     * Schedules a check for timed-out requests. One timer serves all requests and stops when none are pending, so that an idle single
     * member does not wake up.
     */
    private void sweepSoon() {
        if (!stopped && sweeping.compareAndSet(false, true)) {
            network.timers().schedule(this::sweep, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void sweep() {
        sweeping.set(false);
        long now = System.nanoTime();
        boolean more = false;
        for (PeerLink link : links.values()) {
            more |= link.expire(now);
        }
        if (more) {
            sweepSoon();
        }
    }
}
