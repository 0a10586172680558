package io.kvorum.membership;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.raft.Leadership;
import io.kvorum.raft.MemberId;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets members find each other if their addresses changed while all were down. A member without a leader broadcasts its address, and the
 * other members try that address too. A wrong address is harmless, because members authenticate each other. A leader
 * broadcasts too, so that former members and the servers of a superseded cluster find it. Thread-safe.
 */
public final class MemberDiscovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberDiscovery.class);
    private static final Duration EVERY = Duration.ofSeconds(2);

    private static final int MAX_SENDERS = 16;

    private final MemberAnnouncement own;
    private final Segment segment;
    private final byte[] secret;
    private final Supplier<Leadership> leadership;
    private final BiConsumer<MemberId, InetSocketAddress> heard;
    private final BackgroundTask receiver;
    private final BackgroundTask announcer;
    private volatile @Nullable InetSocketAddress destination;
    /** Guarded by this. */
    private @Nullable DatagramSocket socket;

    private volatile Predicate<MemberAnnouncement> isStranger = _ -> false;
    private volatile boolean hasHeardStranger;

    /** Used only by the announcer. */
    private long sentNanos = System.nanoTime() - EVERY.toNanos();

    /** @param secret known only to this cluster's servers */
    public MemberDiscovery(
            MemberAnnouncement own,
            byte[] secret,
            Supplier<Leadership> leadership,
            BiConsumer<MemberId, InetSocketAddress> heard) {
        this.own = own;
        this.segment = new Segment(own.address());
        this.secret = secret.clone();
        this.leadership = leadership;
        this.heard = heard;
        this.receiver = BackgroundTask.named("member-discovery")
                .continuously()
                .expecting(IOException.class)
                .onPlatformThread()
                .build(this::receive);
        this.announcer = BackgroundTask.named("member-announcement")
                .every(EVERY)
                .backoff(EVERY, EVERY)
                .expecting(IOException.class)
                .build(this::announce);
    }

    /** Listens for longer than a leader pauses, and returns the addresses of the hosts that have broadcast. Anyone can send those. */
    public static List<String> overhear(InetSocketAddress own) throws IOException {
        var segment = new Segment(own);
        Optional<InetSocketAddress> broadcast = segment.destination();
        Set<String> senders = new LinkedHashSet<>();
        if (broadcast.isPresent()) {
            long endNanos = System.nanoTime() + EVERY.plusMillis(500).toNanos();
            try (DatagramSocket listener = segment.listen(broadcast.get())) {
                listener.setSoTimeout(100);
                var packet = new DatagramPacket(new byte[MemberAnnouncement.MAX_BYTES], MemberAnnouncement.MAX_BYTES);
                while (System.nanoTime() - endNanos < 0 && senders.size() < MAX_SENDERS) {
                    try {
                        listener.receive(packet);
                        senders.add(packet.getAddress().getHostAddress());
                    } catch (SocketTimeoutException _) {
                        // The loop has the deadline.
                    }
                }
            }
        }
        return List.copyOf(senders);
    }

    /** @param test receives each announcement of another host, and returns true if that host is not a member; it is then answered */
    public void answerStrangers(Predicate<MemberAnnouncement> test) {
        isStranger = test;
    }

    /** Waits in the background for the member's address, and then does nothing on a network without broadcast. */
    public MemberDiscovery start() {
        announcer.start();
        return this;
    }

    private void findDestination() throws IOException {
        if (NetworkInterface.getByInetAddress(own.address().getAddress()) == null) {
            return;
        }
        try {
            Optional<InetSocketAddress> broadcast = segment.destination();
            if (broadcast.isPresent()) {
                callInto(broadcast.get());
                return;
            }
            LOG.atDebug()
                    .addKeyValue("address", own.address())
                    .log("member discovery is disabled: this address has no broadcast address");
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log(
                            "failed to start member discovery; members will not find each other if all their addresses change");
        }
        announcer.cancel();
    }

    /** @param place a broadcast address */
    void callInto(InetSocketAddress place) throws IOException {
        destination = place;
        var _ = socket();
        receiver.start();
    }

    /** Returns the receiving socket, and binds a new one if a failure has closed it. */
    private synchronized DatagramSocket socket() throws IOException {
        if (receiver.isClosed()) {
            throw new SocketException("member discovery has stopped");
        }
        if (socket == null || !socket.isBound() || socket.isClosed()) {
            closeSocket();
            socket = segment.listen(Objects.requireNonNull(destination));
        }
        return socket;
    }

    private void announce() throws IOException {
        if (destination == null) {
            findDestination();
        }
        Leadership current = leadership.get();
        long sinceNanos = System.nanoTime() - sentNanos;
        // Two strangers must not answer each other without a pause.
        boolean isDue = current.leader() == null
                || ((hasHeardStranger || current.isSelf()) && sinceNanos >= EVERY.toNanos() / 2);
        if (destination == null || announcer.isClosed() || !isDue) {
            return;
        }
        hasHeardStranger = false;
        sentNanos = System.nanoTime();
        segment.send(own.sealed(secret), destination);
    }

    private void receive() throws IOException {
        DatagramSocket from = socket();
        var packet = new DatagramPacket(new byte[MemberAnnouncement.MAX_BYTES], MemberAnnouncement.MAX_BYTES);
        receiver.progressed();
        receiver.idle(() -> {
            from.receive(packet);
            return packet;
        });
        heard(packet.getData(), packet.getLength());
    }

    void heard(byte[] bytes, int length) {
        Optional<MemberAnnouncement> announcement = MemberAnnouncement.open(bytes, length, secret)
                .filter(one ->
                        one.clusterId() != own.clusterId() || !one.member().equals(own.member()));
        if (announcement.filter(isStranger).isPresent()) {
            hasHeardStranger = true;
            if (leadership.get().leader() != null) {
                announcer.wake();
            }
        }
        if (announcement.isPresent() && announcement.get().clusterId() == own.clusterId()) {
            LOG.atDebug()
                    .addKeyValue("member", announcement.get().member())
                    .addKeyValue("address", announcement.get().address())
                    .log("received a member announcement");
            heard.accept(announcement.get().member(), announcement.get().address());
        }
    }

    @Override
    public void close() {
        announcer.cancel();
        receiver.cancel();
        closeSocket();
    }

    /** Visible for tests. */
    synchronized void closeSocket() {
        if (socket != null) {
            socket.close();
        }
    }
}
