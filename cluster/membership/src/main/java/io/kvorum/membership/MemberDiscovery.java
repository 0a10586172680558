package io.kvorum.membership;

import io.kvorum.raft.Leadership;
import io.kvorum.raft.MemberId;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets members find each other if their addresses changed while all were down. A member without a leader broadcasts its address, and the
 * other members try that address too. A wrong address is harmless, because members authenticate each other. Runs two threads.
 */
public final class MemberDiscovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberDiscovery.class);
    private static final Duration EVERY = Duration.ofSeconds(2);
    /** The prefix length from which a network is too small to have a broadcast address. */
    private static final int POINT_TO_POINT = 31;

    private final MemberAnnouncement own;
    private final byte[] secret;
    private final Supplier<Leadership> leadership;
    private final BiConsumer<MemberId, InetSocketAddress> heard;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final List<DatagramSocket> sockets = new ArrayList<>();

    /** @param secret known only to this cluster's servers */
    public MemberDiscovery(
            MemberAnnouncement own,
            byte[] secret,
            Supplier<Leadership> leadership,
            BiConsumer<MemberId, InetSocketAddress> heard) {
        this.own = own;
        this.secret = secret.clone();
        this.leadership = leadership;
        this.heard = heard;
    }

    /** Does nothing on a network without broadcast. */
    public MemberDiscovery start() {
        try {
            Optional<InetAddress> broadcast = broadcast(own.address().getAddress());
            if (broadcast.isEmpty()) {
                LOG.atDebug()
                        .addKeyValue("address", own.address())
                        .log("member discovery is disabled: this address has no broadcast address");
                return this;
            }
            callInto(new InetSocketAddress(broadcast.get(), own.address().getPort()));
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("reason", e.getMessage())
                    .log(
                            "failed to start member discovery; members will not find each other if all their addresses change");
        }
        return this;
    }

    /** @param place a broadcast address */
    void callInto(InetSocketAddress place) throws IOException {
        var ear = new DatagramSocket(null);
        sockets.add(ear);
        ear.setReuseAddress(true);
        ear.bind(place); // a socket bound to a broadcast address can only receive, so sending needs a second one
        var voice = new DatagramSocket(new InetSocketAddress(own.address().getAddress(), 0));
        sockets.add(voice);
        voice.setBroadcast(true);
        Thread.ofPlatform().daemon().name("member-search-hear").start(() -> hear(ear));
        Thread.ofVirtual().name("member-search-call").start(() -> call(voice, place));
    }

    private static Optional<InetAddress> broadcast(InetAddress address) throws IOException {
        NetworkInterface link = NetworkInterface.getByInetAddress(address);
        if (link == null || link.isLoopback()) {
            return Optional.empty();
        }
        for (InterfaceAddress each : link.getInterfaceAddresses()) {
            if (each.getAddress().equals(address) && each.getNetworkPrefixLength() < POINT_TO_POINT) {
                return broadcast(address.getAddress(), each.getNetworkPrefixLength());
            }
        }
        return Optional.empty();
    }

    /**
     * Computes the network's broadcast address, because an interface reports none unless one was set, and {@code ip addr add} sets none
     * by default.
     */
    static Optional<InetAddress> broadcast(byte[] address, int prefixLength) throws IOException {
        if (address.length != Integer.BYTES) {
            return Optional.empty(); // IPv6 has no broadcast
        }
        int host = -1 >>> prefixLength;
        int all = ByteBuffer.wrap(address).getInt() | host;
        return Optional.of(InetAddress.getByAddress(
                ByteBuffer.allocate(Integer.BYTES).putInt(all).array()));
    }

    private void call(DatagramSocket via, InetSocketAddress place) {
        byte[] words = own.sealed(secret);
        try {
            do {
                if (leadership.get().leader() == null) {
                    send(via, new DatagramPacket(words, words.length, place));
                }
            } while (!closing.await(EVERY.toMillis(), TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void send(DatagramSocket via, DatagramPacket packet) {
        try {
            via.send(packet);
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("failed to broadcast the member announcement");
        }
    }

    private void hear(DatagramSocket from) {
        byte[] space = new byte[MemberAnnouncement.MAX_BYTES];
        while (closing.getCount() > 0) {
            var packet = new DatagramPacket(space, space.length);
            try {
                from.receive(packet);
            } catch (IOException e) {
                if (closing.getCount() > 0) {
                    LOG.atWarn().addKeyValue("reason", e.getMessage()).log("stopped receiving member announcements");
                }
                return;
            }
            heard(space, packet.getLength());
        }
    }

    void heard(byte[] bytes, int length) {
        Optional<MemberAnnouncement> announcement = MemberAnnouncement.open(bytes, length, secret)
                .filter(one ->
                        one.clusterId() == own.clusterId() && !one.member().equals(own.member()));
        if (announcement.isPresent()) {
            LOG.atDebug()
                    .addKeyValue("member", announcement.get().member())
                    .addKeyValue("address", announcement.get().address())
                    .log("received a member announcement");
            heard.accept(announcement.get().member(), announcement.get().address());
        }
    }

    @Override
    public void close() {
        closing.countDown();
        sockets.forEach(DatagramSocket::close);
    }
}
