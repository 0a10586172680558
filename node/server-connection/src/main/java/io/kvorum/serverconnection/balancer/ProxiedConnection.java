package io.kvorum.serverconnection.balancer;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proxies one client connection. It commits to a server only after that server has responded, so that a dead or hung server causes a
 * delay but no error. One thread runs it; any thread may close it.
 */
final class ProxiedConnection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ProxiedConnection.class);
    /** The timeout for the client's first bytes. In TLS, the client sends first. */
    private static final Duration FIRST_WORDS = Duration.ofSeconds(30);

    private static final int BUFFER_BYTES = 16 * 1024;
    private static final int KEEPALIVE_IDLE_SECONDS = 15;
    private static final int KEEPALIVE_INTERVAL_SECONDS = 5;
    private static final int KEEPALIVE_COUNT = 3;

    private final Socket client;
    private final BalancerConfig.Timeout timeout;
    private volatile @Nullable Socket server;
    private volatile boolean closed;
    private volatile long receivedNanos = System.nanoTime();

    /** A server that has responded, with the first bytes of its response. */
    private record Answered(Upstream upstream, Socket socket, ByteBuffer firstWords) {}

    ProxiedConnection(Socket client, BalancerConfig.Timeout timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    /** Copies bytes until either side closes. */
    void run(Supplier<List<Upstream>> candidates) {
        try (this) {
            client.setTcpNoDelay(true);
            // Until a server responds, closing resets the connection. After an orderly close during the handshake,
            // the JDK's HTTP client would never use HTTP/2 with this address again.
            client.setSoLinger(true, 0);
            client.setSoTimeout((int) FIRST_WORDS.toMillis());
            byte[] flight = ClientHello.read(client.getInputStream());
            Answered answered = search(candidates.get(), flight);
            if (answered == null) {
                LOG.atDebug().log("no server is responding");
                return;
            }
            try {
                client.setSoTimeout(0);
                client.setSoLinger(false, 0);
                client.getOutputStream()
                        .write(
                                answered.firstWords().array(),
                                0,
                                answered.firstWords().remaining());
                join(answered.socket());
            } finally {
                answered.upstream().leave(this);
            }
        } catch (IOException gone) {
            LOG.atTrace().setCause(gone).log("connection closed");
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private @Nullable Answered search(List<Upstream> candidates, byte[] flight) {
        Iterator<Upstream> left = candidates.iterator();
        while (left.hasNext() && !closed) {
            Upstream upstream = left.next();
            Answered answered = ask(upstream, flight, left.hasNext() ? timeout.firstAnswer() : timeout.lastAnswer());
            if (answered != null) {
                return answered;
            }
        }
        return null;
    }

    private @Nullable Answered ask(Upstream upstream, byte[] flight, Duration deadline) {
        if (!upstream.admit(this)) {
            return null;
        }
        Socket socket = new Socket();
        try {
            server = socket;
            InetSocketAddress address = upstream.address().resolve();
            if (address.isUnresolved()) {
                throw new IOException("the name " + upstream.address().host() + " cannot be resolved");
            }
            socket.connect(address, (int) timeout.connect().toMillis());
            prepare(socket);
            socket.setSoTimeout((int) deadline.toMillis());
            socket.getOutputStream().write(flight);
            byte[] buffer = new byte[BUFFER_BYTES];
            int count = socket.getInputStream().read(buffer);
            if (count < 0) {
                throw new IOException("closed without a response");
            }
            socket.setSoTimeout(0);
            return new Answered(upstream, socket, ByteBuffer.wrap(buffer, 0, count));
        } catch (IOException failure) {
            upstream.leave(this);
            quietly(socket);
            if (!closed) {
                boolean isSlow = failure instanceof SocketTimeoutException;
                LOG.atDebug()
                        .addKeyValue("server", upstream.address())
                        .addKeyValue("why", isSlow ? "timed out waiting for a response" : failure.getMessage())
                        .log("server is not responding, trying the next one");
                upstream.report(false);
            }
            return null;
        }
    }

    /** Enables TCP keepalive, because a peer that lost power sends nothing. */
    private static void prepare(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        if (socket.supportedOptions().contains(ExtendedSocketOptions.TCP_KEEPIDLE)) {
            socket.setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_IDLE_SECONDS);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPINTERVAL, KEEPALIVE_INTERVAL_SECONDS);
            socket.setOption(ExtendedSocketOptions.TCP_KEEPCOUNT, KEEPALIVE_COUNT);
        }
    }

    private void join(Socket upstream) throws InterruptedException {
        Thread upwards = Threads.start("balancer-up", () -> pump(client, upstream));
        pump(upstream, client);
        upwards.join();
    }

    /** Propagates a clean close as a close, and an error as an abort. */
    private void pump(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                if (to.equals(client)) {
                    receivedNanos = System.nanoTime();
                }
                out.write(buffer, 0, count);
            }
            to.shutdownOutput();
        } catch (IOException broken) {
            close();
        }
    }

    /** Returns true if the server has sent nothing for this long. */
    boolean isSilent(Duration time) {
        return System.nanoTime() - receivedNanos >= time.toNanos();
    }

    @Override
    public void close() {
        closed = true;
        quietly(client);
        Socket upstream = server;
        if (upstream != null) {
            quietly(upstream);
        }
    }

    private static void quietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException alreadyGone) {
            LOG.atTrace().setCause(alreadyGone).log("failed to close a socket");
        }
    }
}
