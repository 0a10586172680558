package io.kvorum.e2e.site;

import io.kvorum.e2e.fixture.Lab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A device that keeps sending datagrams from fixed ports to a load balancer port and a node port of one node. */
public final class UdpDevice implements AutoCloseable {
    private static final List<Integer> PORTS = List.of(514, 30515);

    /** The pod for each port has that port as the argument of its process. */
    private static final String RECEIVER = """
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: udp-%1$d}
            spec:
              selector: {matchLabels: {app: udp-%1$d}}
              template:
                metadata: {labels: {app: udp-%1$d}}
                spec:
                  nodeSelector: {kubernetes.io/hostname: %2$s}
                  terminationGracePeriodSeconds: 0
                  containers: [{name: main, image: 'busybox:1', command: [sleep, '99%1$d']}]
            ---
            apiVersion: v1
            kind: Service
            metadata: {name: udp-%1$d}
            spec: {type: %3$s, selector: {app: udp-%1$d}, ports: [{protocol: UDP, targetPort: 5514, %4$s}]}
            ---
            """;

    private final Lab lab;
    private final String host;
    private final Supplier<String> address;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final DatagramSocket socket;

    public UdpDevice(Lab lab, String host) {
        this(lab, host, () -> lab.address(host));
    }

    /** @param address one of the host's addresses */
    public UdpDevice(Lab lab, String host, Supplier<String> address) {
        this.lab = lab;
        this.host = host;
        this.address = address;
        try {
            socket = new DatagramSocket(new InetSocketAddress(lab.testerAddress(), 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var _ = timer.scheduleAtFixedRate(this::send, 0, 100, TimeUnit.MILLISECONDS);
    }

    /** Returns the Services, and their pods on the node. */
    public String manifest() {
        return manifest(host);
    }

    /** The same, for a node whose name differs from its host's. */
    String manifest(String node) {
        return RECEIVER.formatted(PORTS.getFirst(), node, "LoadBalancer", "port: " + PORTS.getFirst())
                + RECEIVER.formatted(PORTS.getLast(), node, "NodePort", "port: 515, nodePort: " + PORTS.getLast());
    }

    private void send() {
        for (int port : PORTS) {
            try {
                socket.send(new DatagramPacket(new byte[1], 1, new InetSocketAddress(address.get(), port)));
            } catch (IOException _) {
                // The host is off.
            }
        }
    }

    /** Returns the time from the start of the last pod until both have received a datagram. They have no readiness probe. */
    public Duration awaitDatagrams() {
        awaitCounts("[0-9]", Site.LIMIT);
        long startNanos = System.nanoTime();
        awaitCounts("[1-9]", Duration.ofMinutes(1));
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    /** Nothing listens in the pods, so their kernel counter NoPorts counts the datagrams. */
    private void awaitCounts(String firstDigit, Duration limit) {
        String script = """
                counters() { for pid in $(pgrep -fx 'sleep 99(514|30515)'); do cat /proc/$pid/net/snmp; done; }
                until [ "$(counters | grep -c "^Udp: [0-9]* $0")" = 2 ]; do sleep 0.1; done
                """;
        lab.exec(host, limit, "sh", "-c", script, firstDigit).expectSuccess();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        socket.close();
    }
}
