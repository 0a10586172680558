package io.kvorum.http;

import io.kvorum.model.share.ClientKey;
import io.kvorum.model.share.FairShares;
import java.time.Duration;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http2.ErrorCode;
import org.eclipse.jetty.http2.HTTP2Connection;
import org.eclipse.jetty.http2.api.Stream;
import org.eclipse.jetty.http2.frames.ResetFrame;
import org.eclipse.jetty.io.AbstractEndPoint;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * An open network request, whose estimated memory counts towards its client's share. Used by the request's thread; any thread may check
 * whether it waits, and abort it.
 */
public final class ClientRequest {
    /** Covers the thread's stack, Jetty's objects and small buffers. */
    private static final int BASE_BYTES = 24 << 10;

    private static final int BYTES_PER_HEADER = 128;
    private static final int UNCOUNTED_BUFFER_BYTES = 8 << 10;
    private static final int PROXY_BYTES = 256 << 10;
    /** Stays well below the limits of a kubelet, for which all proxied requests come from one client. */
    private static final int MAX_PROXIED = 1000;

    private static final Duration EXPENDABLE_AFTER = Duration.ofSeconds(10);
    private static final Duration RESET_DEADLINE = Duration.ofSeconds(2);

    private final ClientConnection connection;
    private final ClientConnections listener;
    private final Connection protocol;
    private final String streamId;
    private final Thread thread;
    private final FairShares.Claim memory;
    private ClientKey client;
    private long bytes = BASE_BYTES;
    private boolean isLongRunning;
    private @Nullable DisconnectWatcher watcher;

    private volatile boolean mayPause;
    private volatile boolean isWaiting;
    private volatile long waitStartNanos;

    ClientRequest(Request request, Thread thread, ClientConnection connection, ClientConnections listener) {
        this.connection = connection;
        this.listener = listener;
        this.protocol = request.getConnectionMetaData().getConnection();
        this.streamId = request.getId();
        this.thread = thread;
        this.client = connection.client();
        this.memory = listener.requestMemory().claim(() -> isStalledFor(EXPENDABLE_AFTER), this::abort);
    }

    /** Returns the authenticated client if it is known, and otherwise the source address. */
    public ClientKey client() {
        return client;
    }

    /**
     * Moves the request to the share of a client, and its connection too if that was unauthenticated.
     *
     * @return false if the client has used up its share, and the request must be rejected
     */
    public boolean authenticated(ClientKey known) {
        if (known.equals(client)) {
            return true;
        }
        if (!connection.authenticated(known) || !memory.hold(known, bytes)) {
            return false;
        }
        client = known;
        return true;
    }

    /** Reserves memory for a connection to a backend; returns false if the client has used up its share. */
    public boolean reserveForProxy() {
        return reserve(Math.max(PROXY_BYTES, listener.limits().requestBytes() / MAX_PROXIED));
    }

    /** Lets the client stop reading without a deadline, as a pager does with a log. */
    public void allowPauses() {
        mayPause = true;
    }

    /** Declares that the response may be silent for long, so that it must end when an HTTP/1.1 client disconnects. */
    public void markLongRunning() {
        isLongRunning = true;
    }

    /** Called when a response of unknown length to a request without a body begins. */
    void beginStream() {
        if (isLongRunning
                && !(protocol instanceof HTTP2Connection)
                && protocol.getEndPoint() instanceof AbstractEndPoint endPoint) {
            watcher = new DisconnectWatcher(endPoint, this::abort);
            watcher.start();
        }
    }

    void endStream() {
        if (watcher != null) {
            watcher.stop();
        }
    }

    /** Returns true while the request waits for the client to send or receive. */
    public boolean isWaitingForClient() {
        return isWaiting;
    }

    /** Interrupts the request and resets its HTTP/2 stream, or closes its connection. Does not block. */
    public void abort() {
        if (!connection.carries(this)) {
            return;
        }
        if (protocol instanceof HTTP2Connection http2) {
            Stream stream = http2.getSession().getStream(Integer.parseInt(streamId));
            if (stream != null) {
                // A client that does not read from its socket also blocks the reset.
                var deadline = listener.scheduler().schedule(connection::abort, RESET_DEADLINE);
                stream.reset(new ResetFrame(stream.getId(), ErrorCode.INTERNAL_ERROR.code), Callback.from(() -> {
                    deadline.cancel();
                }));
            }
        } else {
            connection.abort();
        }
        interrupt();
    }

    ClientConnection connection() {
        return connection;
    }

    void interrupt() {
        thread.interrupt();
    }

    /** Reserves the memory of a new request; returns false if the client has used up its share. */
    boolean admit(Request request, long bufferedBodyBytes) {
        String target = request.getHttpURI().getPathQuery();
        long headBytes = target == null ? 0 : 4L * target.length(); // raw and decoded copies
        for (HttpField field : request.getHeaders()) {
            String value = field.getValue();
            headBytes += BYTES_PER_HEADER + field.getName().length() + (value == null ? 0 : value.length());
        }
        return reserve(headBytes + bufferedBodyBytes);
    }

    /** Begins a wait for the client, during which the request holds buffers. Aborts the request if they exceed the client's share. */
    void beginWait(long bufferBytes) {
        waitStartNanos = System.nanoTime();
        isWaiting = true;
        if (bufferBytes > UNCOUNTED_BUFFER_BYTES && !memory.hold(client, bytes + bufferBytes)) {
            abort();
        }
    }

    void endWait(long bufferBytes) {
        isWaiting = false;
        if (bufferBytes > UNCOUNTED_BUFFER_BYTES) {
            memory.hold(client, bytes);
        }
    }

    boolean isStalledFor(Duration duration) {
        return isWaiting && !mayPause && System.nanoTime() - waitStartNanos >= duration.toNanos();
    }

    void close() {
        memory.close();
        connection.ended(this);
    }

    private boolean reserve(long moreBytes) {
        boolean isHeld = memory.hold(client, bytes + moreBytes);
        if (isHeld) {
            bytes += moreBytes;
        }
        return isHeld;
    }
}
