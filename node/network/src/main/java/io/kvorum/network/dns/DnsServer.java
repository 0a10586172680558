package io.kvorum.network.dns;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Threads;
import io.kvorum.network.ConnectionAcceptor;
import io.kvorum.network.dns.Responder.Transport;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The UDP and TCP listeners of a DNS server. It uses platform threads, because the start of the controllers can keep all virtual threads
 * waiting for seconds on a slow host. Only the queries beyond those threads get virtual ones. One owner opens and closes it.
 */
final class DnsServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DnsServer.class);
    /** The limit on concurrent UDP queries. Further queries are dropped, as with a full socket buffer, and clients retry. */
    private static final int MAX_QUESTIONS = 2048;

    /** The limit on concurrent TCP connections. Further connections are closed immediately. */
    private static final int MAX_CONNECTIONS = 256;

    private static final int IDLE_MILLIS = 10_000;
    private static final int PLATFORM_THREADS = 8;
    private static final int LARGEST_QUESTION = 4096;
    /** The time in which a packet that the kernel has accepted reaches the server. */
    private static final Duration ARRIVAL = Duration.ofMillis(50);

    private static final Duration DRAIN = ResponderFactory.UPSTREAM_TIMEOUT.plusMillis(500);

    private final Responder responder;
    private final InetSocketAddress address;
    private final ExecutorService overflow = Executors.newThreadPerTaskExecutor(Threads.virtual("dns-query"));
    private final ExecutorService threads = new ThreadPoolExecutor(
            0,
            PLATFORM_THREADS,
            1,
            TimeUnit.MINUTES,
            new SynchronousQueue<>(),
            Threads.platform("dns-query"),
            (task, _) -> overflow.execute(task));
    private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
    private final Semaphore questionSpace = new Semaphore(MAX_QUESTIONS);
    private final Semaphore connectionSpace = new Semaphore(MAX_CONNECTIONS);
    /** Used only by the receiver. */
    private final byte[] buffer = new byte[LARGEST_QUESTION];

    private final BackgroundTask receiver;
    private final ConnectionAcceptor acceptor;
    /** Replaced under this object's lock. */
    private volatile DatagramSocket datagrams;

    private DnsServer(Responder responder, DatagramSocket datagrams, ServerSocket listener) {
        this.responder = responder;
        this.datagrams = datagrams;
        this.address = (InetSocketAddress) datagrams.getLocalSocketAddress();
        this.receiver = BackgroundTask.named("dns-udp")
                .continuously()
                .expecting(IOException.class)
                .onPlatformThread()
                .build(this::receive);
        this.acceptor =
                new ConnectionAcceptor(BackgroundTask.named("dns-tcp").onPlatformThread(), listener, this::accept);
        receiver.start();
    }

    /** Listens on this address over UDP and TCP. Port 0 selects a free UDP port and uses the same one for TCP. */
    static DnsServer open(InetSocketAddress address, Responder responder) throws IOException {
        DatagramSocket datagrams = bind(address);
        try {
            return new DnsServer(
                    responder,
                    datagrams,
                    ConnectionAcceptor.bind(new InetSocketAddress(address.getAddress(), datagrams.getLocalPort())));
        } catch (IOException taken) {
            datagrams.close();
            throw taken;
        }
    }

    InetSocketAddress address() {
        return address;
    }

    private static DatagramSocket bind(InetSocketAddress address) throws IOException {
        var datagrams = new DatagramSocket(address);
        try {
            datagrams.setOption(StandardSocketOptions.SO_RCVBUF, 1 << 20);
        } catch (IOException rejected) {
            LOG.atDebug().log("failed to set the DNS socket's receive buffer size");
        }
        return datagrams;
    }

    /** Returns the UDP socket, and binds a new one if a failure has closed it. */
    synchronized DatagramSocket datagrams() throws IOException {
        if (datagrams.isClosed() && !receiver.isClosed()) {
            datagrams = bind(address);
        }
        return datagrams;
    }

    private void receive() throws IOException {
        DatagramSocket socket = datagrams();
        var packet = new DatagramPacket(buffer, buffer.length);
        receiver.progressed();
        byte[] question = receiver.idle(() -> {
            socket.receive(packet);
            return Arrays.copyOf(buffer, packet.getLength());
        });
        if (questionSpace.tryAcquire()) {
            execute(questionSpace, () -> answer(question, packet));
        }
    }

    private void execute(Semaphore space, Runnable task) {
        threads.execute(() -> {
            try {
                task.run();
            } catch (RuntimeException failure) {
                LOG.atWarn().setCause(failure).log("failed to answer a DNS query");
            } finally {
                space.release();
            }
        });
    }

    private void answer(byte[] question, DatagramPacket from) {
        responder.respond(question, Transport.UDP).ifPresent(answer -> {
            try {
                datagrams.send(new DatagramPacket(answer, answer.length, from.getSocketAddress()));
            } catch (IOException gone) {
                LOG.atDebug().setCause(gone).log("failed to send a DNS response");
            }
        });
    }

    private void accept(Socket socket) {
        if (connectionSpace.tryAcquire()) {
            connections.add(socket);
            execute(connectionSpace, () -> converse(socket));
        } else {
            abort(socket);
        }
    }

    private void converse(Socket socket) {
        try (socket) {
            socket.setSoTimeout(IDLE_MILLIS);
            socket.setTcpNoDelay(true);
            var in = new DataInputStream(socket.getInputStream());
            boolean isOpen = true;
            while (isOpen) {
                int length = in.readUnsignedShort();
                isOpen = length <= LARGEST_QUESTION && exchangeInTime(socket, in, length);
            }
        } catch (IOException ended) {
            // The client closed the connection or was idle for too long.
            LOG.atTrace().log("DNS connection closed");
        } finally {
            connections.remove(socket);
        }
    }

    /**
     * Handles one TCP query within a deadline. Without the deadline, a client that sends slowly or never reads would hold one of the
     * connections forever.
     */
    private boolean exchangeInTime(Socket socket, DataInputStream in, int length) throws IOException {
        var done = new CompletableFuture<Boolean>();
        var _ = done.orTimeout(IDLE_MILLIS, TimeUnit.MILLISECONDS).exceptionally(_ -> abort(socket));
        try {
            byte[] question = new byte[length];
            in.readFully(question);
            byte[] answer = responder.respond(question, Transport.TCP).orElse(new byte[0]);
            if (answer.length > 0) {
                socket.getOutputStream()
                        .write(ByteBuffer.allocate(answer.length + 2)
                                .putShort((short) answer.length)
                                .put(answer)
                                .array());
            }
            return answer.length > 0;
        } finally {
            done.complete(true);
        }
    }

    private static boolean abort(Socket socket) {
        try {
            socket.close();
        } catch (IOException failure) {
            LOG.atDebug().setCause(failure).log("failed to close a DNS connection");
        }
        return false;
    }

    /** Closes servers that receive no more queries, after they have answered those that have arrived. */
    static void drainAndClose(Collection<DnsServer> servers) {
        long deadline = System.nanoTime() + DRAIN.toNanos();
        try {
            do {
                Thread.sleep(ARRIVAL);
            } while (!servers.stream().allMatch(DnsServer::isIdle) && System.nanoTime() - deadline < 0);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        servers.forEach(DnsServer::close);
    }

    private boolean isIdle() {
        return questionSpace.availablePermits() == MAX_QUESTIONS
                && connectionSpace.availablePermits() == MAX_CONNECTIONS;
    }

    @Override
    public void close() {
        receiver.cancel();
        synchronized (this) {
            datagrams.close();
        }
        receiver.close();
        acceptor.close();
        connections.forEach(DnsServer::abort);
        threads.shutdownNow();
        overflow.shutdownNow();
    }
}
