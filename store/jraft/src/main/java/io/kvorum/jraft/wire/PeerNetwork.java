package io.kvorum.jraft.wire;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NegotiationType;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.kvorum.jraft.threads.PriorityThreads;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.MemberId;
import io.kvorum.raft.PeerTraffic;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The identity, keys and threads that a member's peer client and server share. Thread-safe. */
public final class PeerNetwork implements AutoCloseable {
    /** Well above the largest message: a batch of entries stops growing at half a MiB, but one entry may be larger. */
    private static final int LARGEST_MESSAGE = 32 << 20;

    /** On a small host, one thread handles the messages of all peers in one wake-up. */
    private static final int LOOPS = Runtime.getRuntime().availableProcessors() > 2 ? 2 : 1;

    private static final int POOL_PAGE_BYTES = 8192;
    /** Sets the chunk size of the buffer pool to 256 KB. */
    private static final int POOL_CHUNK_ORDER = 5;

    private final MemberId self;
    private final InetSocketAddress bind;
    private final AddressBook addresses;
    private final StoredClusterId cluster;
    private final MemberInstances instances;
    private final Authentication authentication;
    private final Optional<SslContext> clientTls;
    private final Optional<SslContext> serverTls;
    private final ScheduledExecutorService timers;
    private final EventLoopGroup loops;
    private final ByteBufAllocator buffers = buffers();
    private final ThreadPoolExecutor workers;
    private final Map<MemberId, TrafficCounter> traffic = new ConcurrentHashMap<>();
    private final Map<MemberId, String> connectFailures = new ConcurrentHashMap<>();

    public PeerNetwork(
            MemberId self,
            InetSocketAddress bind,
            PeerSecurity security,
            ScheduledExecutorService timers,
            AddressBook addresses,
            StoredClusterId cluster,
            MemberInstances instances) {
        this.instances = instances;
        this.addresses = addresses;
        this.cluster = cluster;
        if (security instanceof PeerSecurity.PlainOnLoopback
                && !(bind.getAddress() != null && bind.getAddress().isLoopbackAddress())) {
            throw new IllegalArgumentException(
                    "peers without TLS are allowed on a loopback address only, not on " + bind);
        }
        this.self = self;
        this.bind = bind;
        this.authentication = new Authentication(security);
        this.clientTls = authentication.forClient();
        this.serverTls = authentication.forServer();
        this.timers = timers;
        this.loops = new MultiThreadIoEventLoopGroup(
                LOOPS, PriorityThreads.by(new DefaultThreadFactory("peer-network", true)), NioIoHandler.newFactory());
        // A full queue results in a "busy" response. Eight threads, because an InstallSnapshot occupies one until it
        // finishes.
        this.workers = new ThreadPoolExecutor(
                8,
                8,
                30,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(4096),
                PriorityThreads.by(Threads.platform("peer-request")));
        workers.allowCoreThreadTimeOut(true);
    }

    AddressBook addresses() {
        return addresses;
    }

    public MemberInstances instances() {
        return instances;
    }

    /** The headers that identify this member to a peer. */
    Metadata headersFor(MemberId peer) {
        var headers = new Metadata();
        headers.put(PeerLink.MEMBER, "%016x".formatted(self.value()));
        headers.put(PeerLink.CLUSTER, "%016x".formatted(cluster.id()));
        headers.put(PeerLink.TARGET, "%016x".formatted(peer.value()));
        instances.describe(peer, headers);
        return headers;
    }

    MemberId self() {
        return self;
    }

    /** The reason for each peer whose last connection attempt failed. */
    Map<MemberId, String> connectFailures() {
        return connectFailures;
    }

    TrafficCounter trafficWith(MemberId peer) {
        return traffic.computeIfAbsent(peer, _ -> new TrafficCounter());
    }

    /** The traffic between this member and each peer, ordered by ID. */
    public Map<MemberId, PeerTraffic> traffic() {
        Map<MemberId, PeerTraffic> all = new TreeMap<>(Comparator.comparing(MemberId::value, Long::compareUnsigned));
        traffic.forEach((peer, counter) -> all.put(peer, counter.traffic()));
        return all;
    }

    /** The reason to reject an authenticated member; null if it is accepted. */
    @Nullable
    String rejectionOf(MemberId peer, Metadata headers) {
        String other = headers.get(PeerLink.CLUSTER);
        try {
            return other == null || cluster.accepts(Long.parseUnsignedLong(other, 16))
                    ? null
                    : "member %s belongs to cluster %s, member %s to cluster %016x"
                            .formatted(peer, other, self, cluster.id());
        } catch (NumberFormatException e) {
            return "member %s sent the invalid cluster ID '%s'".formatted(peer, other);
        }
    }

    Authentication authentication() {
        return authentication;
    }

    public ThreadPoolExecutor workers() {
        return workers;
    }

    ScheduledExecutorService timers() {
        return timers;
    }

    /**
     * Returns the buffer allocator. TLS needs a 17 KB buffer for every record. One small pool provides these buffers, with caches only
     * for the network threads.
     */
    private static ByteBufAllocator buffers() {
        return new PooledByteBufAllocator(
                false,
                1,
                1,
                POOL_PAGE_BYTES,
                POOL_CHUNK_ORDER,
                PooledByteBufAllocator.defaultSmallCacheSize(),
                PooledByteBufAllocator.defaultNormalCacheSize(),
                false);
    }

    NettyServerBuilder serverBuilder() {
        var pending = new PendingConnections();
        var builder = NettyServerBuilder.forAddress(bind)
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .channelFactory(pending::newListener)
                .addTransportFilter(pending)
                .directExecutor()
                .withChildOption(ChannelOption.ALLOCATOR, buffers)
                .maxInboundMessageSize(LARGEST_MESSAGE)
                .flowControlWindow(1 << 20)
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS);
        serverTls.ifPresent(builder::sslContext);
        return builder;
    }

    ManagedChannel channelTo(InetSocketAddress address) {
        var builder = NettyChannelBuilder.forAddress(address.getHostString(), address.getPort())
                .eventLoopGroup(loops)
                .channelType(NioSocketChannel.class)
                .directExecutor()
                .disableServiceConfigLookUp()
                .disableRetry()
                .proxyDetector(_ -> null)
                .maxInboundMessageSize(LARGEST_MESSAGE)
                .flowControlWindow(1 << 20)
                .withOption(ChannelOption.ALLOCATOR, buffers)
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, 2000)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS);
        clientTls.ifPresentOrElse(builder::sslContext, () -> builder.negotiationType(NegotiationType.PLAINTEXT));
        return builder.build();
    }

    @Override
    public void close() {
        workers.shutdown();
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).addListener(_ -> {
            clientTls.ifPresent(ReferenceCountUtil::release);
            serverTls.ifPresent(ReferenceCountUtil::release);
        });
    }
}
