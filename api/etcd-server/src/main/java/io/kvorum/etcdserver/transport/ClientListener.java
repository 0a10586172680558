package io.kvorum.etcdserver.transport;

import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.kvorum.etcdserver.backend.EtcdServerConfig;
import io.kvorum.etcdserver.backend.LeaderMonitor;
import io.kvorum.etcdserver.monitoring.CallMetrics;
import io.kvorum.etcdserver.monitoring.HttpEndpoints;
import io.kvorum.etcdserver.rpc.Caller;
import io.kvorum.etcdserver.rpc.ResponseBudget;
import io.kvorum.http.Exchange;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.PlainHttpServer;
import io.kvorum.http.Tls;
import io.kvorum.model.task.Threads;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The etcd client listeners: gRPC and the HTTP endpoints on one port, and the HTTP endpoints alone on another. Start and close it once;
 * any thread may read the addresses.
 */
public final class ClientListener implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ClientListener.class);
    private static final int GRPC_OVERHEAD_BYTES = 512 * 1024;
    private static final int LOOPS = 2;
    private static final int POOL_PAGE_BYTES = 8192;
    /** The buffer pool's chunk order, which gives chunks of 256 KB. */
    private static final int POOL_CHUNK_ORDER = 5;

    /** The maximum number of concurrent calls on one connection. An API server has at most a few thousand open watches. */
    private static final int MAX_CALLS_A_CONNECTION = 20_000;

    /** Limits rapid-reset attacks. */
    private static final int MAX_RESETS = 5_000;

    private static final int RESET_WINDOW_SECONDS = 10;

    private final EtcdServerConfig config;
    private final HttpEndpoints pages;
    private final CallMetrics callMetrics;
    private final LeaderMonitor leader;
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(
            LOOPS, new DefaultThreadFactory("etcd-net", true), NioIoHandler.newFactory());
    private final ExecutorService calls = Executors.newThreadPerTaskExecutor(Threads.virtual("etcd-call"));
    private final ByteBufAllocator buffers = buffers();
    private @Nullable Server server;
    private @Nullable PlainHttpServer healthListener;

    public ClientListener(EtcdServerConfig config, HttpEndpoints pages, CallMetrics callMetrics, LeaderMonitor leader) {
        this.config = config;
        this.pages = pages;
        this.callMetrics = callMetrics;
        this.leader = leader;
    }

    /**
     * @param others handles methods that no service has
     * @throws UncheckedIOException if an address cannot be bound
     */
    public synchronized void start(List<ServerServiceDefinition> services, @Nullable HandlerRegistry others) {
        services.forEach(callMetrics::declare);
        NettyServerBuilder builder = builder(services);
        if (others != null) {
            builder.fallbackHandlerRegistry(others);
        }
        Server built = builder.build();
        try {
            server = built.start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot serve the etcd API on " + config.listen(), e);
        }
        if (!config.healthListen().isEmpty()) {
            HttpConfig http = HttpConfig.listeningOn(config.healthListen().toArray(InetSocketAddress[]::new));
            healthListener = new PlainHttpServer(http, this::answer);
            healthListener.start();
        }
        leader.start();
    }

    private NettyServerBuilder builder(List<ServerServiceDefinition> services) {
        List<ServerInterceptor> interceptors =
                List.of(new ResponseBudget(ResponseBudget.MAX_BYTES), new Caller.Desk(leader, needsCertificate()));
        var routes = new GatewayRoutes(services, interceptors);
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, ServingStatus.SERVING);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        config.listen().getFirst())
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .channelType(NioServerSocketChannel.class)
                .withChildOption(ChannelOption.ALLOCATOR, buffers)
                .executor(calls)
                .maxInboundMessageSize(config.maxRequestBytes() + GRPC_OVERHEAD_BYTES)
                .permitKeepAliveTime(5, TimeUnit.SECONDS)
                .flowControlWindow(1 << 20)
                .maxConcurrentCallsPerConnection(MAX_CALLS_A_CONNECTION)
                .maxRstFramesPerWindow(MAX_RESETS, RESET_WINDOW_SECONDS)
                .addStreamTracerFactory(callMetrics)
                .addServices(services)
                .protocolNegotiator(new ProtocolMultiplexer(
                        config.tls().map(ServerTls::context), pages, routes, needsCertificate()))
                .addService(health.getHealthService())
                .addService(ProtoReflectionServiceV1.newInstance());
        interceptors.forEach(builder::intercept);
        config.listen().stream().skip(1).forEach(builder::addListenAddress);
        return builder;
    }

    private boolean needsCertificate() {
        return config.tls()
                .filter(tls -> tls.clientCertificates() == Tls.ClientCertificates.NEEDED)
                .isPresent();
    }

    /**
     * Returns a small pooled allocator, because TLS needs a 17 KB buffer for every record read or written. Only the network threads have
     * thread caches, so the pool uses less than 1 MB.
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

    private void answer(Exchange exchange) throws IOException {
        HttpEndpoints.Page page = pages.page(exchange.method(), exchange.path(), exchange.rawQuery());
        exchange.respond(page.status(), page.type(), page.bytes());
    }

    /** Returns the bound client addresses, with ephemeral ports resolved. */
    public synchronized List<InetSocketAddress> addresses() {
        return Optional.ofNullable(server).stream()
                .flatMap(running -> running.getListenSockets().stream())
                .map(InetSocketAddress.class::cast)
                .toList();
    }

    /** Returns the bound addresses for health and metrics. */
    public synchronized List<InetSocketAddress> healthAddresses() {
        return healthListener == null ? List.of() : healthListener.addresses();
    }

    /** Aborts running calls; clients retry on another member. */
    @Override
    public synchronized void close() {
        leader.close();
        Server running = server;
        if (running != null) {
            running.shutdownNow();
            try {
                boolean ended = running.awaitTermination(2, TimeUnit.SECONDS);
                if (!ended) {
                    log.atWarn().log("etcd API calls are still running at shutdown");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        if (healthListener != null) {
            healthListener.close();
        }
        calls.shutdownNow();
        var ignored = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
