package io.kvorum.network.dns;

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
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The UDP and TCP listeners of a DNS server. Each query runs on a separate virtual thread. One owner opens and closes it. */
final class DnsServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DnsServer.class);
    /** The limit on concurrent UDP queries. Further queries are dropped, as with a full socket buffer, and clients retry. */
    private static final int MAX_QUESTIONS = 2048;

    /** The limit on concurrent TCP connections. Further connections are closed immediately. */
    private static final int MAX_CONNECTIONS = 256;

    private static final int IDLE_MILLIS = 10_000;
    private static final int LARGEST_QUESTION = 4096;

    private final Responder responder;
    private final DatagramSocket datagrams;
    private final ServerSocket connections;
    private final ExecutorService threads = Executors.newThreadPerTaskExecutor(
            Thread.ofVirtual().name("dns-", 0).factory());
    private final Semaphore questionSpace = new Semaphore(MAX_QUESTIONS);
    private final Semaphore connectionSpace = new Semaphore(MAX_CONNECTIONS);

    private DnsServer(Responder responder, DatagramSocket datagrams, ServerSocket connections) {
        this.responder = responder;
        this.datagrams = datagrams;
        this.connections = connections;
    }

    /** Listens on this address over UDP and TCP. Port 0 selects a free UDP port and uses the same one for TCP. */
    static DnsServer open(InetSocketAddress address, Responder responder) throws IOException {
        DatagramSocket datagrams = new DatagramSocket(address);
        try {
            ServerSocket connections = new ServerSocket();
            connections.setReuseAddress(true);
            connections.bind(new InetSocketAddress(address.getAddress(), datagrams.getLocalPort()));
            var server = new DnsServer(responder, datagrams, connections);
            server.begin();
            return server;
        } catch (IOException taken) {
            datagrams.close();
            throw taken;
        }
    }

    InetSocketAddress address() {
        return (InetSocketAddress) datagrams.getLocalSocketAddress();
    }

    private void begin() {
        try {
            datagrams.setOption(StandardSocketOptions.SO_RCVBUF, 1 << 20);
        } catch (IOException rejected) {
            LOG.atDebug().log("failed to set the DNS socket's receive buffer size");
        }
        threads.execute(this::receive);
        threads.execute(this::accept);
    }

    private void receive() {
        byte[] buffer = new byte[LARGEST_QUESTION];
        while (!datagrams.isClosed()) {
            var packet = new DatagramPacket(buffer, buffer.length);
            try {
                datagrams.receive(packet);
            } catch (IOException failure) {
                LOG.atDebug().setCause(failure).log("failed to receive a DNS query");
                continue;
            }
            byte[] question = Arrays.copyOf(packet.getData(), packet.getLength());
            if (questionSpace.tryAcquire()) {
                execute(questionSpace, () -> answer(question, packet));
            }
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

    private void accept() {
        while (!connections.isClosed()) {
            try {
                Socket socket = connections.accept();
                if (connectionSpace.tryAcquire()) {
                    execute(connectionSpace, () -> converse(socket));
                } else {
                    socket.close();
                }
            } catch (IOException failure) {
                LOG.atDebug().setCause(failure).log("failed to accept a DNS connection");
            }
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

    @Override
    public void close() {
        datagrams.close();
        try {
            connections.close();
        } catch (IOException failure) {
            LOG.atDebug().setCause(failure).log("failed to close the DNS TCP listener");
        }
        threads.shutdownNow();
    }
}
