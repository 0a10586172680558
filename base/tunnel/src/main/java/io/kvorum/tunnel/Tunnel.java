package io.kvorum.tunnel;

import io.kvorum.http.websocket.Frame;
import io.kvorum.model.task.Threads;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Multiplexes connections over one WebSocket. The side that opened the WebSocket dials addresses at the request of the other side, which
 * forwards its sockets through the tunnel. The thread that calls {@link #serve} reads; the other methods are thread-safe.
 */
public final class Tunnel implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Tunnel.class);
    private static final Duration PING = Duration.ofSeconds(15);
    /** The tunnel closes after receiving nothing for this long. K3s agents send a ping every 5 s. */
    private static final Duration SILENCE = Duration.ofSeconds(60);

    private static final Duration SEND_LIMIT = Duration.ofSeconds(30);
    /**
     * The capacity of the data queue. A sender blocks while the queue is full, and closes the tunnel after {@link #SEND_LIMIT} without
     * progress.
     */
    private static final int QUEUED = 16;
    /**
     * The capacity of the queue for control messages. They are sent before queued data and never block, because the reader thread sends
     * them. An overflow closes the tunnel.
     */
    private static final int ASIDES = 1024;

    private static final byte[] NOTHING = new byte[0];

    /** Connects to the address that the peer requests. */
    public interface Dialler {
        /**
         * @param address such as {@code 127.0.0.1:10250}
         * @throws IOException also if the address is not allowed
         */
        Socket dial(String protocol, String address) throws IOException;
    }

    private final TunnelTransport wire;
    private final Dialler dialler;
    private final RandomGenerator random;
    private final Map<Long, TunnelConnection> connections = new ConcurrentHashMap<>();
    private final BlockingQueue<Frame> data = new ArrayBlockingQueue<>(QUEUED);
    private final BlockingQueue<Frame> asides = new ArrayBlockingQueue<>(ASIDES);
    /** The number of frames in both queues. */
    private final Semaphore queued = new Semaphore(0);

    private final AtomicLong nextConnection = new AtomicLong(1);
    private final AtomicLong nextMessage = new AtomicLong(1);
    private volatile long heardAt = System.nanoTime();
    private volatile boolean isClosed;

    /** @param random generates the WebSocket frame masks; used by only one thread */
    public Tunnel(TunnelTransport wire, Dialler dialler, RandomGenerator random) {
        this.wire = wire;
        this.dialler = dialler;
        this.random = random;
    }

    /** Returns a dialler that rejects all requests. */
    public static Dialler nobody() {
        return (protocol, address) -> {
            throw new IOException("connect not allowed");
        };
    }

    /** Reads and handles messages until either side closes the tunnel. */
    public void serve() {
        Thread writer = Threads.start("tunnel-writer", this::write);
        Thread keeper = Threads.start("tunnel-keeper", this::keep);
        try {
            read(new DataInputStream(wire.in()));
        } catch (IOException e) {
            if (!isClosed) {
                LOG.atDebug().addKeyValue("reason", e.getMessage()).log("tunnel closed");
            }
        } finally {
            close();
            writer.interrupt();
            keeper.interrupt();
        }
    }

    private void read(DataInputStream in) throws IOException {
        var message = new ByteArrayOutputStream();
        while (!isClosed) {
            Frame frame = Frame.read(in);
            heardAt = System.nanoTime();
            switch (frame.kind()) {
                case Frame.PING -> putAside(new Frame(Frame.PONG, true, frame.payload()));
                case Frame.PONG -> {}
                case Frame.CLOSE -> {
                    return;
                }
                case Frame.BINARY, Frame.CONTINUATION -> {
                    message.writeBytes(frame.payload());
                    if (message.size() > Frame.MAX_BYTES) {
                        throw new IOException("received a message of more than %d bytes".formatted(Frame.MAX_BYTES));
                    }
                    if (frame.isLast()) {
                        receive(Message.decode(message.toByteArray()));
                        message.reset();
                    }
                }
                default -> throw new IOException("unexpected frame type " + frame.kind());
            }
        }
    }

    private void receive(Message message) throws IOException {
        TunnelConnection connection = connections.get(message.connection());
        switch (message.kind()) {
            case Message.CONNECT -> dial(message);
            case Message.CONNECTIONS -> {
                var theirs = new TreeSet<>(message.listed());
                // the peer may not know a new connection yet
                connections.forEach((id, each) -> {
                    if (!theirs.contains(id) && each.isOlderThan(SILENCE)) {
                        each.close();
                    }
                });
            }
            case Message.DATA -> {
                if (connection == null) {
                    sendAside(Message.of(Message.ERROR, message.connection(), "connection not found"));
                } else {
                    connection.take(message.body());
                }
            }
            case Message.ERROR -> {
                if (connection != null) {
                    connection.finish();
                }
            }
            case Message.PAUSE, Message.RESUME -> {
                if (connection != null) {
                    connection.pause(message.kind() == Message.PAUSE);
                }
            }
            default -> {
                // messages for peering between servers, which Kvorum does not use
            }
        }
    }

    private void dial(Message message) throws IOException {
        String[] words = message.text().split("/", 2);
        if (!wire.isOpener() || words.length < 2) {
            throw new IOException("unexpected request to connect to \"%s\"".formatted(message.text()));
        }
        start(register(message.connection(), () -> dialler.dial(words[0], words[1])));
    }

    private TunnelConnection register(long id, TunnelConnection.Opening opening) {
        var connection = new TunnelConnection(this, id, opening);
        connections.put(id, connection);
        return connection;
    }

    private void start(TunnelConnection connection) {
        connection.start();
        if (isClosed) {
            connection.close();
        }
    }

    /** Forwards the socket to an address that the peer dials. Returns immediately; the tunnel closes the socket. */
    public void carry(Socket socket, String protocol, String address) {
        long id = nextConnection.incrementAndGet();
        // Register the connection first, because the peer may respond at once. Start it last, so that no data is sent
        // before the request.
        TunnelConnection connection = register(id, () -> socket);
        send(Message.of(Message.CONNECT, id, protocol + "/" + address));
        start(connection);
    }

    void forget(long id) {
        connections.remove(id);
    }

    /** Sends in order; blocks while the queue is full. */
    void send(Message message) {
        try {
            if (isClosed) {
                return;
            }
            if (data.offer(frame(message), SEND_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                queued.release();
            } else {
                close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            close();
        }
    }

    /** Sends a control message, which may overtake queued data. */
    void sendAside(Message message) {
        putAside(frame(message));
    }

    private Frame frame(Message message) {
        return new Frame(Frame.BINARY, true, message.encode(nextMessage.incrementAndGet()));
    }

    private void putAside(Frame frame) {
        if (asides.offer(frame)) {
            queued.release();
        } else {
            close();
        }
    }

    private void write() {
        byte[] mask = new byte[4];
        try {
            while (!isClosed) {
                queued.acquire();
                Frame aside = asides.poll();
                Frame frame = aside == null ? data.remove() : aside;
                if (wire.isOpener()) {
                    random.nextBytes(mask);
                }
                wire.out().write(frame.encode(wire.isOpener() ? mask : null));
                if (queued.availablePermits() == 0) {
                    wire.out().flush();
                }
            }
        } catch (IOException e) {
            close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Detects a dead connection, which a write may not reveal for hours. */
    private void keep() {
        try {
            while (!isClosed) {
                TimeUnit.NANOSECONDS.sleep(PING.toNanos());
                if (System.nanoTime() - heardAt > SILENCE.toNanos()) {
                    LOG.atInfo().addKeyValue("silentFor", SILENCE).log("tunnel timed out, closing it");
                    close();
                } else if (wire.isOpener()) {
                    putAside(new Frame(Frame.PING, true, NOTHING));
                    sendAside(Message.connections(new TreeSet<>(connections.keySet())));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        try {
            wire.closing().close();
        } catch (IOException alreadyGone) {
            // a failure to close loses no data
        }
        connections.values().forEach(TunnelConnection::close);
    }
}
