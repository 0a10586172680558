package io.kvorum.http;

import io.kvorum.model.SubjectName;
import io.kvorum.model.share.ClientKey;
import io.kvorum.model.share.FairShares;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.io.ssl.SslConnection;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/** An open TCP connection to a listener, whichever protocol it carries. Thread-safe. */
public final class ClientConnection {
    /** A connection that transfers less in a check interval is stalled. On a slow link, one stream may wait long for its turn. */
    private static final int MIN_PROGRESS_BYTES = 16 << 10;

    private final EndPoint socket;
    private final ClientConnections listener;
    private final ClientKey address;
    private final FairShares.Claim slot;
    private final Set<ClientRequest> requests = ConcurrentHashMap.newKeySet();
    private final Set<String> tags = ConcurrentHashMap.newKeySet();
    private volatile List<X509Certificate> peerCertificates = List.of();
    private volatile ClientKey client;
    private volatile boolean wasUsedSinceCheck;
    private volatile Scheduler.@Nullable Task nextCheck;

    ClientConnection(EndPoint socket, ClientConnections listener) {
        this.socket = socket;
        this.listener = listener;
        this.address = ClientKey.ofAddress(socket.getRemoteSocketAddress());
        this.client = address;
        this.slot = listener.slots().claim(this::isExpendable, this::abort);
    }

    /** Returns the client's verified certificate chain, leaf first; empty if there is none or the handshake is incomplete. */
    public List<X509Certificate> peerCertificates() {
        return peerCertificates;
    }

    /** Adds a tag for {@link HttpsServer#closeConnections}. Tags stay until the connection closes, so take them from a bounded set. */
    public void tag(String tag) {
        tags.add(tag);
    }

    public Set<String> tags() {
        return Set.copyOf(tags);
    }

    /** Closes the socket without waiting for the client, and interrupts its requests. */
    public void abort() {
        socket.close(new ClosedChannelException());
        requests.forEach(ClientRequest::interrupt);
    }

    void opened() {
        if (slot.hold(client, 1)) {
            schedule(this::checkFirstByte, listener.limits().firstByte());
        } else {
            abort();
        }
    }

    void handshakeSucceeded() {
        if (socket.getConnection() instanceof SslConnection tls) {
            X509Certificate[] chain = tls.getSslEndPoint().getSslSessionData().peerCertificates();
            peerCertificates = chain == null ? List.of() : List.of(chain);
            if (chain != null
                    && !authenticated(clientKey(SubjectName.of(chain[0]).commonName()))) {
                abort();
            }
        }
    }

    ClientKey clientKey(String user) {
        return ClientKey.ofUser(user, address);
    }

    ClientKey client() {
        return client;
    }

    /** Assigns the connection to the first client that authenticates on it; returns false if that client has used up its share. */
    boolean authenticated(ClientKey known) {
        if (!client.isAuthenticated() && slot.hold(known, 1)) {
            client = known;
        }
        return client.isAuthenticated();
    }

    ClientRequest begin(Request request, Thread thread) {
        var begun = new ClientRequest(request, thread, this, listener);
        requests.add(begun);
        return begun;
    }

    boolean carries(ClientRequest request) {
        return requests.contains(request);
    }

    void ended(ClientRequest request) {
        wasUsedSinceCheck = true;
        requests.remove(request);
    }

    void closed() {
        slot.close();
        cancelCheck();
    }

    private void checkFirstByte() {
        if (isUnused() && transferredBytes() == 0) {
            abort();
        } else {
            schedule(() -> checkProgress(0), listener.limits().firstRequest());
        }
    }

    /** Enforces the deadlines that Jetty's idle timeout cannot, because any byte resets that timeout. */
    private void checkProgress(long previousBytes) {
        if (isUnused()) {
            abort();
            return;
        }
        wasUsedSinceCheck = false;
        Duration interval = listener.limits().checkInterval();
        long bytes = transferredBytes();
        schedule(() -> checkProgress(bytes), interval);
        if (bytes - previousBytes < MIN_PROGRESS_BYTES) {
            for (ClientRequest request : requests) {
                if (request.isStalledFor(interval)) {
                    listener.stalls().reachedBy(client);
                    request.abort();
                }
            }
        }
    }

    private boolean isExpendable() {
        return client.isAuthenticated() ? requests.isEmpty() : transferredBytes() == 0;
    }

    private boolean isUnused() {
        return requests.isEmpty() && !wasUsedSinceCheck;
    }

    private long transferredBytes() {
        return socket.getConnection().getBytesIn() + socket.getConnection().getBytesOut();
    }

    private void schedule(Runnable check, Duration delay) {
        nextCheck = listener.scheduler().schedule(check, delay);
        if (!socket.isOpen()) {
            cancelCheck();
        }
    }

    private void cancelCheck() {
        Scheduler.Task check = nextCheck;
        if (check != null) {
            check.cancel();
        }
    }
}
