package io.kvorum.network.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.kvorum.model.host.FreePorts;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** The server over real sockets on the loopback. */
class DnsServerTest {
    private final FakeClusterView cluster = FakeClusterView.usual();
    private FakeUpstreamServer silent;
    private FakeUpstreamServer refusing;
    private FakeUpstreamServer knowing;
    private DnsServer server;
    private volatile CustomDns custom = CustomDns.NONE;

    @BeforeEach
    void start() throws IOException {
        silent = new FakeUpstreamServer(true, Rcode.NOERROR);
        refusing = new FakeUpstreamServer(false, Rcode.REFUSED);
        knowing = new FakeUpstreamServer(false, Rcode.NOERROR);
        var zone = new ClusterZone(
                cluster,
                Name.fromConstantString("cluster.local."),
                InetAddress.ofLiteral("10.43.0.10"),
                address -> false);
        var forwarder = new Forwarder(
                () -> List.of(silent.address(), refusing.address(), knowing.address()),
                Duration.ofMillis(300),
                InstantSource.system(),
                new Random(7));
        server = DnsServer.open(FreePorts.address(), new Responder(zone, forwarder, () -> custom, new Random(7)));
    }

    @AfterEach
    void stop() {
        server.close();
        silent.close();
        refusing.close();
        knowing.close();
    }

    @Test
    void serviceResolvesOverUdpAndTcp() throws IOException {
        Message query = query("kubernetes.default.svc.cluster.local.", Type.A);

        for (Message answer : List.of(udp(query), tcp(query))) {
            assertThat(answer.getHeader().getFlag(Flags.AA)).isTrue();
            assertThat(addresses(answer)).containsExactly("10.43.0.1");
            assertThat(answer.getSection(Section.ANSWER).getFirst().getTTL()).isEqualTo(5);
        }
    }

    @Test
    void answersWhileOtherWorkOccupiesAllVirtualThreads() throws IOException {
        Message query = query("kubernetes.default.svc.cluster.local.", Type.A);
        var isOver = new AtomicBoolean();
        try {
            for (int i = 0; i < 2 * Runtime.getRuntime().availableProcessors(); i++) {
                Thread.startVirtualThread(() -> {
                    while (!isOver.get()) {
                        Thread.onSpinWait();
                    }
                });
            }

            assertThat(addresses(udp(query))).containsExactly("10.43.0.1");
            assertThat(addresses(tcp(query))).containsExactly("10.43.0.1");
        } finally {
            isOver.set(true);
        }
    }

    @Test
    void udpWorksAgainAfterItsSocketWasClosed() throws IOException {
        server.datagrams().close();

        var resolver = new SimpleResolver(server.address());
        resolver.setTimeout(Duration.ofMillis(200));
        long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        Message answer = null;
        while (answer == null) {
            try {
                answer = resolver.send(query("kubernetes.default.svc.cluster.local.", Type.A));
            } catch (IOException notYet) {
                assertThat(System.nanoTime()).as("deadline").isLessThan(end);
            }
        }
        assertThat(addresses(answer)).containsExactly("10.43.0.1");
    }

    @Test
    void unknownNameGetsANegativeAnswerWithAShortTtl() throws IOException {
        Message answer = udp(query("nothing.default.svc.cluster.local.", Type.A));

        assertThat(answer.getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(answer.getSection(Section.AUTHORITY).getFirst())
                .isInstanceOfSatisfying(
                        SOARecord.class, zone -> assertThat(zone.getMinimum()).isEqualTo(5));
    }

    @Test
    void aLargeResponseIsTruncatedOverUdpAndCompleteOverTcp() throws IOException {
        for (int i = 0; i < 300; i++) {
            cluster.slice("shop", "db", null, "10.42.7." + (i % 256), true);
        }
        Message query = query("db.shop.svc.cluster.local.", Type.A);

        Message cut = udp(query);
        assertThat(cut.getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(cut.toWire().length).isLessThanOrEqualTo(512);
        assertThat(tcp(query).getSection(Section.ANSWER)).hasSize(258);
    }

    @Test
    void aLargerEdnsBufferAllowsLargerUdpResponses() throws IOException {
        for (int i = 0; i < 60; i++) {
            cluster.slice("shop", "db", null, "10.42.7." + i, true);
        }
        Message query = query("db.shop.svc.cluster.local.", Type.A);
        query.addRecord(new OPTRecord(4096, 0, 0), Section.ADDITIONAL);

        Message answer = udp(query);

        assertThat(answer.getHeader().getFlag(Flags.TC)).isFalse();
        assertThat(answer.getOPT()).isNotNull();
        assertThat(answer.getSection(Section.ANSWER)).hasSize(62);
    }

    @Test
    void otherNamesAreForwardedToAResponsiveServerAndCached() throws IOException {
        Message query = query("www.example.org.", Type.A);

        assertThat(addresses(udp(query))).containsExactly(FakeUpstreamServer.ANSWER);
        assertThat(addresses(udp(query))).containsExactly(FakeUpstreamServer.ANSWER);

        assertThat(knowing.questions()).isEqualTo(1);
        assertThat(refusing.questions()).isEqualTo(1);
    }

    @Test
    void externalNameResolvesInsideAndOutsideTheCluster() throws IOException {
        Message outside = udp(query("docs.shop.svc.cluster.local.", Type.A));
        assertThat(outside.getSection(Section.ANSWER).getFirst().rdataToString())
                .isEqualTo("docs.example.org.");
        assertThat(addresses(outside)).containsExactly(FakeUpstreamServer.ANSWER);

        assertThat(addresses(udp(query("alias.shop.svc.cluster.local.", Type.A))))
                .containsExactly("10.43.0.7");
    }

    @Test
    void aMessageThatIsNotAQueryIsRejectedOrIgnored() throws IOException {
        Message zoneTransfer = query("cluster.local.", Type.AXFR);
        assertThat(udp(zoneTransfer).getRcode()).isEqualTo(Rcode.REFUSED);

        Message future = query("cluster.local.", Type.A);
        future.addRecord(new OPTRecord(1232, 0, 9), Section.ADDITIONAL);
        assertThat(udp(future).getRcode()).isEqualTo(Rcode.BADVERS);

        byte[] garbage = new byte[40];
        Arrays.fill(garbage, (byte) 1);
        assertThat(new Message(exchange(garbage)).getRcode()).isEqualTo(Rcode.FORMERR);
    }

    @Test
    void aStandardResolverAcceptsResponsesOverUdpAndTcp() throws IOException {
        var resolver = new SimpleResolver(server.address());
        resolver.setTimeout(Duration.ofSeconds(5));
        resolver.setEDNS(0);
        for (boolean byConnection : List.of(false, true)) {
            resolver.setTCP(byConnection);

            assertThat(addresses(resolver.send(query("web.shop.svc.cluster.local.", Type.A))))
                    .containsExactly("10.43.0.7");
            assertThat(resolver.send(query("7.0.43.10.in-addr.arpa.", Type.PTR)).getSection(Section.ANSWER))
                    .extracting(Record::rdataToString)
                    .containsExactly("web.shop.svc.cluster.local.");
            Message denied = resolver.send(query("nothing.shop.svc.cluster.local.", Type.A));
            assertThat(denied.getRcode()).isEqualTo(Rcode.NXDOMAIN);
            assertThat(denied.getOPT().getVersion()).isZero();
            assertThat(addresses(resolver.send(query("example.org.", Type.A))))
                    .containsExactly(FakeUpstreamServer.ANSWER);
        }
    }

    private static Message query(String name, int type) throws IOException {
        return Message.newQuery(Record.newRecord(Name.fromString(name), type, DClass.IN));
    }

    private Message udp(Message query) throws IOException {
        return new Message(exchange(query.toWire()));
    }

    @Test
    void oversizedQueryClosesTheConnection() throws IOException {
        try (var socket = new Socket()) {
            socket.connect(server.address(), 5000);
            socket.setSoTimeout(5000);
            new DataOutputStream(socket.getOutputStream()).writeShort(30_000);

            assertThat(socket.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void clientThatNeverReadsIsDisconnected() throws IOException {
        byte[] query = query("kubernetes.default.svc.cluster.local.", Type.A).toWire();
        try (var socket = new Socket()) {
            socket.setReceiveBufferSize(1024);
            socket.connect(server.address(), 5000);
            var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));

            assertThatIOException().isThrownBy(() -> {
                while (true) {
                    out.writeShort(query.length);
                    out.write(query);
                }
            });
        }
    }

    private byte[] exchange(byte[] bytes) throws IOException {
        try (var socket = new DatagramSocket(new InetSocketAddress("127.0.0.1", 0))) {
            socket.setSoTimeout(5000);
            socket.send(new DatagramPacket(bytes, bytes.length, server.address()));
            var packet = new DatagramPacket(new byte[8192], 8192);
            socket.receive(packet);
            return Arrays.copyOf(packet.getData(), packet.getLength());
        }
    }

    private Message tcp(Message query) throws IOException {
        try (var socket = new Socket()) {
            socket.connect(server.address(), 5000);
            socket.setSoTimeout(5000);
            byte[] bytes = query.toWire();
            var out = new DataOutputStream(socket.getOutputStream());
            out.writeShort(bytes.length);
            out.write(bytes);
            var in = new DataInputStream(socket.getInputStream());
            byte[] answer = new byte[in.readUnsignedShort()];
            in.readFully(answer);
            return new Message(answer);
        }
    }

    private static List<String> addresses(Message answer) {
        return answer.getSection(Section.ANSWER).stream()
                .filter(each -> each.getType() == Type.A)
                .map(Record::rdataToString)
                .toList();
    }
}
