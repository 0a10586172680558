package io.kvorum.jraft.wire;

import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.kvorum.raft.MemberId;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The link to one peer: a TCP connection with one stream for votes and heartbeats and one for entries and snapshot files. Both streams
 * open and close together. The link connects on demand and reconnects after a failure. Thread-safe; only {@link #awaitFirst} blocks.
 */
final class PeerLink {
    private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

    static final Metadata.Key<String> MEMBER = Metadata.Key.of("kvorum-member", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> CLUSTER = Metadata.Key.of("kvorum-cluster", Metadata.ASCII_STRING_MARSHALLER);
    static final Metadata.Key<String> TARGET = Metadata.Key.of("kvorum-target", Metadata.ASCII_STRING_MARSHALLER);

    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Reconnects after this many consecutive timeouts without any traffic, because the connection may be dead. */
    private static final int SILENT_TIMEOUTS = 4;

    /** Entries in flight can fill the queues of a slow link and delay heartbeats for this long. */
    private static final long CONGESTED_SILENCE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Response(long lastIndex, long atNanos) {}

    private final PeerNetwork network;
    private final Function<InetSocketAddress, ManagedChannel> dialer;
    private final PeerId name;
    private final MemberId peer;
    private final Duration timeout;
    private final Runnable onReady;
    private final Runnable onQuiet;
    private final TrafficCounter traffic;
    private final CountDownLatch firstTried = new CountDownLatch(1);
    private final AtomicReference<@Nullable Attempt> current = new AtomicReference<>();
    private volatile long lastAttemptNanos = System.nanoTime() - RETRY_NANOS;
    private volatile String lastFailure = "not connected yet";
    private volatile boolean closed;
    private volatile @Nullable Response lastResponse;

    /** @param timeout the timeout of a connection attempt */
    PeerLink(PeerNetwork network, PeerId name, Duration timeout, Runnable onReady, Runnable onQuiet) {
        this(network, network::channelTo, name, timeout, onReady, onQuiet);
    }

    PeerLink(
            PeerNetwork network,
            Function<InetSocketAddress, ManagedChannel> dialer,
            PeerId name,
            Duration timeout,
            Runnable onReady,
            Runnable onQuiet) {
        this.network = network;
        this.dialer = dialer;
        this.name = name;
        this.peer = PeerName.id(name);
        this.traffic = network.trafficWith(peer);
        this.timeout = timeout;
        this.onReady = onReady;
        this.onQuiet = onQuiet;
    }

    boolean isReady() {
        Attempt attempt = current.get();
        return attempt != null && attempt.isReady();
    }

    /** Starts connecting, unless an attempt is in progress or was made very recently. */
    void connect() {
        if (closed || current.get() != null || System.nanoTime() - lastAttemptNanos < RETRY_NANOS) {
            return;
        }
        Attempt attempt = new Attempt();
        if (current.compareAndSet(null, attempt)) {
            lastAttemptNanos = System.nanoTime();
            attempt.start();
        }
    }

    /** Waits for the first connection attempt to finish, so that a member that just started does not lose its first election. */
    void awaitFirst(Duration atMost) throws InterruptedException {
        connect();
        var _ = firstTried.await(atMost.toMillis(), TimeUnit.MILLISECONDS);
    }

    void ask(Message request, long deadlineNanos, ResponseCallback answer) {
        Attempt attempt = current.get();
        if (attempt == null || !attempt.isReady()) {
            connect();
            traffic.failed();
            answer.failed(new RequestFailed(RequestFailed.Reach.NOT_SENT, lastFailure));
            return;
        }
        Lane lane = MessageType.laneOf(request);
        attempt.stream(lane).ask(lane == Lane.CONTROL ? overtaking(attempt, request) : request, deadlineNanos, answer);
    }

    /**
     * Clears a heartbeat's previous index and term while entries are in flight on the other stream, as JRaft does for a compacted entry.
     * Otherwise the follower would reject a heartbeat that overtakes those entries, and the leader would start probing. The entries in
     * flight carry the commit index.
     */
    private static Message overtaking(Attempt attempt, Message request) {
        return request instanceof RpcRequests.AppendEntriesRequest heartbeat
                        && attempt.stream(Lane.BULK).hasAppendsUnderWay()
                ? heartbeat.toBuilder().setPrevLogIndex(0).setPrevLogTerm(0).build()
                : request;
    }

    /** Records the peer's last log index from its response. */
    void responded(RpcRequests.AppendEntriesRequest request, RpcRequests.AppendEntriesResponse response) {
        if (response.hasLastLogIndex()) {
            lastResponse = new Response(response.getLastLogIndex(), System.nanoTime());
        } else if (response.getSuccess()) {
            lastResponse = new Response(request.getPrevLogIndex() + request.getEntriesCount(), System.nanoTime());
        }
    }

    Optional<FollowerReport> report() {
        return Optional.ofNullable(lastResponse)
                .map(last -> new FollowerReport(
                        last.lastIndex(), Duration.ofNanos(System.nanoTime() - last.atNanos()), isReady()));
    }

    /** Returns true if entries are in flight to the peer. */
    boolean hasAppendsUnderWay() {
        Attempt attempt = current.get();
        return attempt != null && attempt.isReady() && attempt.stream(Lane.BULK).hasAppendsUnderWay();
    }

    /** Fails the requests that have timed out. Returns true if others are still pending. */
    boolean expire(long nowNanos) {
        Attempt attempt = current.get();
        return attempt != null && attempt.expire(nowNanos);
    }

    /** Limits the timeout of the pending requests that were sent to this peer as the leader, unless it is the new leader. */
    void leaderChanged(MemberId leader, Duration requestTimeout) {
        Attempt attempt = current.get();
        if (!peer.equals(leader) && attempt != null && attempt.isReady()) {
            for (Lane lane : Lane.values()) {
                attempt.stream(lane).leaderChanged(requestTimeout);
            }
        }
    }

    /** Abandons an unfinished connection attempt, because there is a better address. */
    void dialAgain() {
        Attempt attempt = current.get();
        if (attempt != null && !attempt.isReady()) {
            attempt.end("the peer's address changed");
        }
        lastAttemptNanos = System.nanoTime() - RETRY_NANOS;
        connect();
    }

    /** Closes the connection. The next request opens a new one. */
    void drop(String reason) {
        Attempt attempt = current.get();
        if (attempt != null) {
            attempt.end(reason);
        }
    }

    void close() {
        closed = true;
        drop("this member is stopping");
    }

    /** One connection, from the attempt to connect until it closes. */
    private final class Attempt {
        private final InetSocketAddress address = network.addresses().toDial(name);
        private final List<ManagedChannel> channels = new CopyOnWriteArrayList<>();
        private volatile @Nullable Map<Lane, PeerStream> streams;
        private volatile boolean wasReady;

        void start() {
            try {
                streams = Map.of(Lane.CONTROL, open(Lane.CONTROL), Lane.BULK, open(Lane.BULK));
            } catch (RuntimeException e) {
                // A failure of the first stream may shut down the channel of the second while it is being opened.
                // JRaft calls this method under a lock that it would not release after an exception.
                end("failed to open the streams: " + e.getMessage());
            }
            if (current.get() != this) {
                hangUp("cancelled before the connection was established");
            } else if (isReady()) {
                ready();
            } else {
                network.timers().schedule(this::giveUp, timeout.toMillis(), TimeUnit.MILLISECONDS);
            }
        }

        /** Aborts an unfinished connection attempt, because an address may accept connections but never respond. */
        private void giveUp() {
            if (!isReady()) {
                end("the peer did not respond within " + timeout);
            }
        }

        private PeerStream open(Lane lane) {
            ManagedChannel channel = dialer.apply(address);
            channels.add(channel);
            return new PeerStream(channel, lane, network.headersFor(peer), traffic, new PeerStream.Listener() {
                @Override
                public void answered(long tookNanos) {
                    if (lane == Lane.CONTROL) {
                        traffic.answered(tookNanos);
                    }
                }

                @Override
                public @Nullable String rejection(Attributes connection, Metadata headers) {
                    if (!network.authentication().isProven(connection, peer)) {
                        return "the peer's certificate is not valid for the member that was dialed";
                    }
                    String rejected = network.rejectionOf(peer, headers);
                    return rejected != null ? rejected : network.instances().rejectionOf(peer, headers);
                }

                @Override
                public void opened() {
                    if (isReady()) {
                        ready();
                    }
                }

                @Override
                public void closed(String reason) {
                    end(reason);
                }

                @Override
                public void quiet() {
                    if (lane == Lane.BULK) {
                        onQuiet.run();
                    }
                }
            });
        }

        boolean isReady() {
            // Called several times for each message.
            return streams != null
                    && stream(Lane.CONTROL).isOpen()
                    && stream(Lane.BULK).isOpen();
        }

        private void ready() {
            wasReady = true;
            network.connectFailures().remove(peer);
            firstTried.countDown();
            LOG.atDebug().addKeyValue("peer", peer).log("connected to peer");
            onReady.run();
        }

        PeerStream stream(Lane lane) {
            var both = streams;
            if (both == null) {
                throw new IllegalStateException("the streams are not open yet");
            }
            return Objects.requireNonNull(both.get(lane));
        }

        boolean expire(long nowNanos) {
            var both = streams;
            if (both == null) {
                return false;
            }
            boolean more = false;
            for (PeerStream stream : both.values()) {
                more |= stream.expire(nowNanos);
            }
            if (isSilent(nowNanos)) {
                end("the peer stopped responding");
            }
            return more;
        }

        private boolean isSilent(long nowNanos) {
            PeerStream control = stream(Lane.CONTROL);
            PeerStream bulk = stream(Lane.BULK);
            boolean mayBeCongested =
                    bulk.hasAppendsUnderWay() && nowNanos - control.lastMessageNanos() < CONGESTED_SILENCE_NANOS;
            return bulk.silentTimeouts() >= SILENT_TIMEOUTS
                    || (control.silentTimeouts() >= SILENT_TIMEOUTS && !mayBeCongested);
        }

        void end(String reason) {
            if (!current.compareAndSet(this, null)) {
                return;
            }
            if (!wasReady) {
                network.addresses().failed(name, address);
                network.connectFailures().put(peer, reason);
                traffic.failed();
            }
            lastFailure = "%s (at %s:%d)".formatted(reason, address.getHostString(), address.getPort());
            firstTried.countDown();
            LOG.atDebug()
                    .addKeyValue("peer", peer)
                    .addKeyValue("reason", reason)
                    .log("connection to peer closed");
            hangUp(reason);
        }

        private void hangUp(String reason) {
            var both = streams;
            if (both != null) {
                both.values().forEach(stream -> stream.close(reason));
            }
            channels.forEach(ManagedChannel::shutdownNow);
        }
    }
}
