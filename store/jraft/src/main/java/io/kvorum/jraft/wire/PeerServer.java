package io.kvorum.jraft.wire;

import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcServer;
import com.alipay.sofa.jraft.rpc.impl.ConnectionClosedEventListener;
import com.google.protobuf.Message;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.MemberId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JRaft's RPC server for one member. Listens only on the given address. Thread-safe. */
public final class PeerServer implements RpcServer {
    private static final Logger LOG = LoggerFactory.getLogger(PeerServer.class);

    private static final int MAX_TOLD = 100;
    private static final long TELL_AGAIN_NANOS = TimeUnit.HOURS.toNanos(1);

    private final PeerNetwork network;
    private final Map<String, Long> told = new ConcurrentHashMap<>();
    private final Map<String, RpcProcessor<Message>> processors = new ConcurrentHashMap<>();
    private final List<ConnectionClosedEventListener> closeListeners = new CopyOnWriteArrayList<>();
    private final Set<ServedStream> streams = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Server server;
    private volatile ApplyBacklog backlog = new ApplyBacklog(() -> Long.MAX_VALUE);
    private volatile Runnable onAsked = () -> {};
    private volatile Predicate<MemberId> responds = _ -> false;

    public PeerServer(PeerNetwork network) {
        this.network = network;
    }

    @Override
    public boolean init(@Nullable Void nothing) {
        try {
            server = network.serverBuilder()
                    .addStreamTracerFactory(new ServedTraffic(network))
                    .addService(service())
                    .build()
                    .start();
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException("could not listen for peers: " + e.getMessage(), e);
        }
    }

    private ServerServiceDefinition service() {
        var service = ServerServiceDefinition.builder(Lane.SERVICE);
        for (Lane lane : Lane.values()) {
            service.addMethod(lane.method(), this::accept);
        }
        return service.addMethod(InstanceCall.METHOD, this::acceptInstance).build();
    }

    private ServerCall.Listener<Frame> accept(ServerCall<Frame, Frame> call, Metadata headers) {
        String rejected = rejection(call, headers);
        if (rejected != null) {
            return reject(call, rejected);
        }
        MemberId peer = member(headers, PeerLink.MEMBER);
        // Listed first, so that it is dropped if an instance changes after the check.
        var stream = new ServedStream(peer, call, this);
        streams.add(stream);
        stream.sendHeaders(network.headersFor(peer));
        rejected = network.instances().rejectionOf(peer, headers);
        if (rejected != null) {
            stream.drop(rejected);
        }
        return stream;
    }

    private ServerCall.Listener<Frame> acceptInstance(ServerCall<Frame, Frame> call, Metadata headers) {
        String rejected = rejection(call, headers);
        if (rejected != null) {
            return reject(call, rejected);
        }
        Threads.start(
                "instance-request",
                () -> new InstanceCall(network).serve(member(headers, PeerLink.MEMBER), call, headers, responds));
        return new ServerCall.Listener<>() {};
    }

    private ServerCall.Listener<Frame> reject(ServerCall<Frame, Frame> call, String reason) {
        tell(reason, call);
        call.close(Status.PERMISSION_DENIED.withDescription(reason), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /** Logs a rejection at most once an hour, because a peer retries many times per second. */
    private void tell(String rejected, ServerCall<Frame, Frame> call) {
        long now = System.nanoTime();
        if (told.size() > MAX_TOLD) {
            told.clear();
        }
        Long before = told.get(rejected);
        if (before == null || now - before > TELL_AGAIN_NANOS) {
            told.put(rejected, now);
            LOG.atWarn()
                    .addKeyValue("from", call.getAttributes().get(io.grpc.Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                    .addKeyValue("reason", rejected)
                    .log("rejected a peer connection");
        }
    }

    private @Nullable String rejection(ServerCall<Frame, Frame> call, Metadata headers) {
        try {
            MemberId target = member(headers, PeerLink.TARGET);
            if (!target.equals(network.self())) {
                return "this is member %s, not %s".formatted(network.self(), target);
            }
            MemberId peer = member(headers, PeerLink.MEMBER);
            if (!network.authentication().isProven(call.getAttributes(), peer)) {
                return "the certificate is not valid for member " + peer;
            }
            return network.rejectionOf(peer, headers);
        } catch (IllegalArgumentException e) {
            return "the headers do not identify a member: " + e.getMessage();
        }
    }

    /** @throws IllegalArgumentException if the header does not contain a member ID */
    static MemberId member(Metadata headers, Metadata.Key<String> key) {
        String text = headers.get(key);
        if (text == null) {
            throw new IllegalArgumentException(key.name() + " is missing");
        }
        return new MemberId(Long.parseUnsignedLong(text, 16));
    }

    @Nullable
    RpcProcessor<Message> processorOf(Message request) {
        return processors.get(request.getClass().getName());
    }

    /** Calls back on a network thread whenever a peer forwards an entry or requests a read index. */
    public void whenAsked(Runnable callback) {
        onAsked = callback;
    }

    /**
     * Registers the handler of a Kvorum-specific request.
     *
     * @param executor must be bounded; a handler that never blocks may run on the network thread
     */
    public <Q extends Message> void serve(Class<Q> type, Executor executor, BiConsumer<Q, Consumer<Message>> handler) {
        registerProcessor(new PeerRequestHandler<>(type, executor, handler));
    }

    /** @param probe returns true if the recorded instance of a member responds; may block */
    public void probeWith(Predicate<MemberId> probe) {
        responds = probe;
    }

    /** Makes this member reject entries while too many wait to be applied. */
    public void limitBacklog(LongSupplier appliedIndex) {
        backlog = new ApplyBacklog(appliedIndex);
    }

    ApplyBacklog backlog() {
        return backlog;
    }

    void asked() {
        onAsked.run();
    }

    Executor defaultExecutor() {
        return network.workers();
    }

    void ended(ServedStream stream) {
        if (!streams.remove(stream)) {
            return;
        }
        try {
            // JRaft's listeners may take its locks, so they must not run on a network thread.
            network.workers().execute(() -> closeListeners.forEach(l -> l.onClosed(stream.toString(), stream)));
        } catch (RejectedExecutionException _) {
            // Stopping or too busy. JRaft keeps no per-peer threads that would need stopping.
        }
    }

    /** Closes all inbound connections. */
    public void dropAll(String reason) {
        List.copyOf(streams).forEach(stream -> stream.drop(reason));
    }

    @Override
    public void registerConnectionClosedEventListener(ConnectionClosedEventListener listener) {
        closeListeners.add(listener);
    }

    @Override
    @SuppressWarnings("unchecked")
    public void registerProcessor(RpcProcessor<?> processor) {
        processors.put(processor.interest(), (RpcProcessor<Message>) processor);
    }

    @Override
    public int boundPort() {
        Server running = server;
        return running == null ? -1 : running.getPort();
    }

    @Override
    public boolean isStarted() {
        return server != null;
    }

    @Override
    public void shutdown() {
        Server running = server;
        if (running != null) {
            running.shutdownNow();
        }
    }
}
