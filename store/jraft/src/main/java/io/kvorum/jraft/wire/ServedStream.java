package io.kvorum.jraft.wire;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.Connection;
import com.alipay.sofa.jraft.rpc.RpcContext;
import com.alipay.sofa.jraft.rpc.RpcProcessor;
import com.alipay.sofa.jraft.rpc.RpcRequests;
import com.google.protobuf.Message;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.kvorum.jraft.wire.proto.ForwardRequest;
import io.kvorum.model.task.Threads;
import io.kvorum.raft.MemberId;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The server side of one stream from an authenticated peer. Requests arrive on a network thread; any thread may respond. */
final class ServedStream extends ServerCall.Listener<Frame> implements Connection {
    private static final Logger LOG = LoggerFactory.getLogger(ServedStream.class);

    /** The maximum number of queued batches. It is several times the number that a leader has in flight. */
    private static final int MAX_WAITING = 512;

    private final MemberId peer;
    private final ServerCall<Frame, Frame> call;
    private final PeerServer server;
    private final Map<String, Object> attributes = new ConcurrentHashMap<>();
    /** Guards the call, which is not thread-safe. */
    private final ReentrantLock lock = new ReentrantLock();

    /**
     * Processes batches of entries in order. JRaft's own threads are not used: JRaft shuts them down while holding a lock that their
     * queued tasks need, which would stall each follower for 15 s when a busy leader fails. A full queue results in a "busy" response,
     * but the leader's in-flight limit keeps the queue from filling.
     */
    private final ThreadPoolExecutor entries;

    private volatile boolean ended;

    ServedStream(MemberId peer, ServerCall<Frame, Frame> call, PeerServer server) {
        this.peer = peer;
        this.call = call;
        this.server = server;
        this.entries = new ThreadPoolExecutor(
                1,
                1,
                30,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                Threads.platform("peer-entries-" + peer));
        entries.allowCoreThreadTimeOut(true);
        call.request(64);
    }

    @Override
    public void onMessage(Frame frame) {
        if (ended) {
            return;
        }
        call.request(1);
        Message request = frame.message();
        if (!isFromPeer(request)) {
            LOG.atWarn()
                    .addKeyValue("peer", peer)
                    .log("rejected a peer message that names another member as its sender");
            abort("the message names another member as its sender");
            return;
        }
        var processor = server.processorOf(request);
        if (processor == null) {
            answer(frame.id(), error(RaftError.EINVAL, "this message is not a request"));
            return;
        }
        hand(frame.id(), request, processor);
    }

    private boolean isFromPeer(Message request) {
        String claimed = MessageType.claimedSender(request);
        try {
            return claimed == null || PeerName.id(claimed).equals(peer);
        } catch (IllegalArgumentException _) {
            return false;
        }
    }

    private void hand(long id, Message request, RpcProcessor<Message> processor) {
        if (request instanceof ForwardRequest || request instanceof RpcRequests.ReadIndexRequest) {
            server.asked();
        }
        try {
            executorOf(request, processor).execute(() -> handle(id, request, processor));
        } catch (RejectedExecutionException _) {
            answer(id, error(RaftError.EBUSY, "too many requests are queued at this member"));
        }
    }

    private void handle(long id, Message request, RpcProcessor<Message> processor) {
        if (request instanceof RpcRequests.AppendEntriesRequest append
                && !server.backlog().admits(append)) {
            answer(id, error(RaftError.EBUSY, "this member applies entries more slowly than they arrive"));
            return;
        }
        try {
            processor.handleRequest(new Reply(id, request), request);
        } catch (RuntimeException e) {
            LOG.atDebug().addKeyValue("peer", peer).setCause(e).log("a peer request failed");
            answer(id, error(RaftError.EINTERNAL, String.valueOf(e.getMessage())));
        }
    }

    private Executor executorOf(Message request, RpcProcessor<Message> processor) {
        if (request instanceof RpcRequests.AppendEntriesRequest && MessageType.laneOf(request) == Lane.BULK) {
            return entries;
        }
        return processor.executor() == null ? server.defaultExecutor() : processor.executor();
    }

    private static Message error(RaftError error, String text) {
        return RpcRequests.ErrorResponse.newBuilder()
                .setErrorCode(error.getNumber())
                .setErrorMsg(text)
                .build();
    }

    private void answer(long id, Message answer) {
        lock.lock();
        try {
            if (!ended && !call.isCancelled()) {
                call.sendMessage(new Frame(id, answer));
            }
        } catch (IllegalStateException e) {
            LOG.atDebug().addKeyValue("peer", peer).setCause(e).log("dropped a response because the stream was closed");
        } finally {
            lock.unlock();
        }
    }

    void sendHeaders(io.grpc.Metadata headers) {
        lock.lock();
        try {
            if (!ended) {
                call.sendHeaders(headers);
            }
        } finally {
            lock.unlock();
        }
    }

    private void abort(String reason) {
        lock.lock();
        try {
            if (!ended) {
                ended = true;
                call.close(Status.PERMISSION_DENIED.withDescription(reason), new io.grpc.Metadata());
            }
        } finally {
            lock.unlock();
        }
        release();
    }

    /** Entries that have already arrived are still processed. */
    private void release() {
        entries.shutdown();
        server.ended(this);
    }

    void drop(String reason) {
        abort(reason);
    }

    @Override
    public void onHalfClose() {
        abort("closed by the peer");
    }

    @Override
    public void onCancel() {
        ended = true;
        release();
    }

    @Override
    public void onComplete() {
        ended = true;
        release();
    }

    @Override
    public @Nullable Object getAttribute(String key) {
        return attributes.get(key);
    }

    @Override
    public void setAttribute(String key, Object value) {
        attributes.put(key, value);
    }

    @Override
    public @Nullable Object setAttributeIfAbsent(String key, Object value) {
        return attributes.putIfAbsent(key, value);
    }

    @Override
    public void close() {
        abort("closed by this member");
    }

    @Override
    public String toString() {
        return "%016x".formatted(peer.value());
    }

    private final class Reply implements RpcContext {
        private final long id;
        private final Message request;

        Reply(long id, Message request) {
            this.id = id;
            this.request = request;
        }

        @Override
        public void sendResponse(Object response) {
            if (request instanceof RpcRequests.AppendEntriesRequest append
                    && response instanceof RpcRequests.AppendEntriesResponse appended
                    && appended.getSuccess()) {
                server.backlog().appended(append);
            }
            answer(id, (Message) response);
        }

        @Override
        public Connection getConnection() {
            return ServedStream.this;
        }

        @Override
        public String getRemoteAddress() {
            return ServedStream.this.toString();
        }
    }
}
