package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.overlay.PodNetworkAddress;
import io.kvorum.network.proxy.NodeReachability.Address;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes other nodes continuously with TCP connections that close immediately. A refused connection also counts as a response, because
 * the node's kernel sends it. Runs on a background thread. Thread-safe.
 */
public final class NodeProber implements AutoCloseable {
    /** Distinguishes probes from the kubelet's clients, for the {@link TrafficGate}. RFC 2474 reserves this value for local use. */
    static final int DSCP = 7;

    private static final Logger LOG = LoggerFactory.getLogger(NodeProber.class);
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);
    /**
     * The average time between any two probes, so that each node is probed less often in a large cluster. A probe costs both sides
     * together about 0.2 ms of CPU time.
     */
    private static final Duration PROBE_SPACING = Duration.ofMillis(40);
    /** A pass visits every node, so a larger cluster has fewer passes, each of which sends several probes. */
    private static final Duration PASS_SPACING_PER_NODE = Duration.ofNanos(500_000);

    /** After this time the kernel would retransmit the SYN. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The state of a host that does not respond.
     *
     * @param hasResponded false if it has never responded to this prober
     */
    public record Silence(Duration duration, boolean hasResponded) {}

    /**
     * The service proxy's side of the prober. None of the functions may block.
     *
     * @param changed called when the state of a node has changed
     * @param podNetworkAddress finds a node's address in the pod network by its name
     */
    record Routing(
            Runnable changed,
            Function<String, Optional<InetAddress>> podNetworkAddress,
            BooleanSupplier mayEndpointsBeStale) {}

    private record Target(String name, InetSocketAddress address, NodeReachability reachability) {}

    private record Probe(Target node, Address address, long sentNanos) {}

    private final Optional<Routing> routing;
    private final Map<String, Silence> silences = new ConcurrentHashMap<>();
    private final BackgroundTask task;
    private final AtomicBoolean hasNewNodes = new AtomicBoolean();
    private volatile SortedMap<String, InetSocketAddress> wanted = Collections.emptySortedMap();
    private volatile SortedSet<String> unreachable = Collections.emptySortedSet();
    private volatile SortedSet<String> starting = Collections.emptySortedSet();
    private volatile Set<String> stopped = Set.of();
    /** Replaced and closed under this object's lock. */
    private volatile Selector selector;
    /** Used only by the prober's thread. */
    private SortedMap<String, Target> targets = new TreeMap<>();

    /** Creates a prober that only measures {@link #silences}. */
    public NodeProber() {
        this(Optional.empty(), openSelector());
    }

    NodeProber(Runnable changed, Informer<Node> nodes, TrafficGate gate) {
        this(
                Optional.of(new Routing(
                        changed,
                        name -> nodes.find(ObjectKey.ofCluster(name)).flatMap(PodNetworkAddress::of),
                        gate::mayEndpointsBeStale)),
                openSelector());
    }

    NodeProber(Optional<Routing> routing, Selector selector) {
        this.routing = routing;
        this.selector = selector;
        this.task = BackgroundTask.named("node-prober")
                .continuously()
                .expecting(IOException.class)
                .onPlatformThread()
                .build(this::probeAndReceive);
        task.start();
    }

    private static Selector openSelector() {
        try {
            return Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException("failed to start the node reachability checks", e);
        }
    }

    /** @param nodes the nodes to probe from now on, by name */
    void setNodes(SortedMap<String, InetSocketAddress> nodes) {
        if (!nodes.equals(wanted)) {
            wanted = Collections.unmodifiableSortedMap(new TreeMap<>(nodes));
            hasNewNodes.set(true);
            selector.wakeup();
        }
    }

    /** @param nodes the nodes to probe from now on; those without an address are skipped */
    public void setNodes(List<Node> nodes) {
        SortedMap<String, InetSocketAddress> addresses = new TreeMap<>();
        nodes.forEach(node -> EndpointNodes.kubelet(node)
                .ifPresent(address -> addresses.put(node.getMetadata().getName(), address)));
        setNodes(addresses);
    }

    /** The hosts that neither accept nor refuse probes, by node name. */
    public Map<String, Silence> silences() {
        return Map.copyOf(silences);
    }

    /** All probed nodes. */
    SortedSet<String> nodes() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(wanted.keySet()));
    }

    /** The nodes whose pods should receive no traffic. */
    SortedSet<String> unreachable() {
        return unreachable;
    }

    /** The {@link #unreachable} nodes whose host responds. They have not reported their pods since boot, or have only just returned. */
    SortedSet<String> starting() {
        return starting;
    }

    /** The nodes whose host responds, but whose kubelet no longer does. Their pods serve, but their API server does not. */
    Set<String> stopped() {
        return stopped;
    }

    /** Sends the probes that are due, and receives responses until the next one is due. */
    private void probeAndReceive() throws IOException, InterruptedException {
        if (!selector.isOpen()) {
            reopenSelector();
        }
        timeOutProbes();
        long startNanos = System.nanoTime();
        long waitMillis = probeDueNodes();
        routing.ifPresent(this::notifyOfChanges);
        routing.ifPresent(this::notifyOfStops);
        if (waitMillis == 0) {
            task.progressed();
        }
        try {
            task.idle(() -> selector.select(this::receive, waitMillis));
            receiveUntil(startNanos + PASS_SPACING_PER_NODE.toNanos() * targets.size());
        } catch (IOException failure) {
            closeSelector();
            throw failure;
        }
        if (Thread.interrupted()) {
            throw new InterruptedException(); // A pending interrupt would end every selection at once.
        }
    }

    private void receiveUntil(long endNanos) throws IOException {
        long millis = Duration.ofNanos(endNanos - System.nanoTime()).toMillis();
        while (millis > 0 && !Thread.currentThread().isInterrupted()) {
            selector.select(this::receive, millis);
            millis = Duration.ofNanos(endNanos - System.nanoTime()).toMillis();
        }
    }

    private synchronized void reopenSelector() throws IOException {
        if (!task.isClosed()) {
            selector = Selector.open();
        }
    }

    private synchronized void closeSelector() {
        if (selector.isOpen()) {
            List<SelectionKey> keys = List.copyOf(selector.keys());
            close(selector);
            keys.forEach(NodeProber::end);
        }
    }

    /** @return the time to wait for responses until the next probe, at least 1 ms; 0 means forever */
    private long probeDueNodes() {
        long now = System.nanoTime();
        if (hasNewNodes.getAndSet(false)) {
            updateTargets(now);
        }
        long next = Long.MAX_VALUE;
        for (Target node : targets.values()) {
            NodeReachability reachability = node.reachability();
            for (Address address : Address.values()) {
                if (reachability.nanosUntilNext(address, now) <= 0) {
                    reachability.asked(address, now, probeInterval());
                    destination(node, address).ifPresent(to -> send(new Probe(node, address, now), to));
                }
                next = Math.min(next, reachability.nanosUntilNext(address, now));
            }
            Duration silence = reachability.silence();
            silences.compute(
                    node.name(), (_, _) -> silence.isZero() ? null : new Silence(silence, reachability.hasResponded()));
        }
        return targets.isEmpty() ? 0 : Duration.ofNanos(next).toMillis() + 1;
    }

    private void updateTargets(long now) {
        SortedMap<String, Target> next = new TreeMap<>();
        wanted.forEach((name, address) -> {
            Target known = targets.get(name);
            next.put(
                    name,
                    known != null && known.address().equals(address)
                            ? known
                            : new Target(
                                    name, address, new NodeReachability(now + next.size() * PROBE_SPACING.toNanos())));
        });
        targets = next;
        silences.keySet().retainAll(next.keySet());
    }

    private Duration probeInterval() {
        Duration all = PROBE_SPACING.multipliedBy(targets.size());
        return all.compareTo(PROBE_INTERVAL) > 0 ? all : PROBE_INTERVAL;
    }

    private Optional<InetSocketAddress> destination(Target node, Address address) {
        return address == Address.HOST
                ? Optional.of(node.address())
                : routing.flatMap(each -> each.podNetworkAddress().apply(node.name()))
                        .map(ip -> new InetSocketAddress(ip, node.address().getPort()));
    }

    private void send(Probe probe, InetSocketAddress destination) {
        try {
            SocketChannel channel = SocketChannel.open();
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_LINGER, 0); // Leaves no state in the kernel.
            channel.setOption(StandardSocketOptions.IP_TOS, DSCP << 2);
            SelectionKey key = channel.register(selector, SelectionKey.OP_CONNECT, probe);
            receive(key, () -> channel.connect(destination));
        } catch (IOException failure) {
            LOG.atDebug().setCause(failure).log("failed to start a node reachability check");
        }
    }

    private interface Attempt {
        boolean isConnected() throws IOException;
    }

    private void receive(SelectionKey key) {
        receive(key, ((SocketChannel) key.channel())::finishConnect);
    }

    private void receive(SelectionKey key, Attempt attempt) {
        var probe = (Probe) key.attachment();
        try {
            if (!attempt.isConnected()) {
                return;
            }
            recordResponse(probe, NodeReachability.Answer.TAKEN);
        } catch (ConnectException rejected) {
            recordResponse(probe, NodeReachability.Answer.REFUSED);
        } catch (IOException | UnsupportedAddressTypeException noRoute) {
            LOG.atTrace().setCause(noRoute).log("no route to a node");
        }
        end(key);
    }

    /**
     * Records a node's response. One response completes all pending probes of that address, because a retransmitted probe would look like a
     * slow one.
     */
    private void recordResponse(Probe probe, NodeReachability.Answer answer) {
        probe.node()
                .reachability()
                .answered(probe.address(), answer, probe.sentNanos(), System.nanoTime(), probeInterval());
        end(other -> other.node().equals(probe.node()) && other.address() == probe.address());
    }

    private void timeOutProbes() {
        long now = System.nanoTime();
        end(probe -> now - probe.sentNanos() > PROBE_TIMEOUT.toNanos());
    }

    private void end(Predicate<Probe> which) {
        selector.keys().stream()
                .filter(key -> key.isValid() && which.test((Probe) key.attachment()))
                .forEach(NodeProber::end);
    }

    private static void end(SelectionKey key) {
        close(key.channel());
    }

    private static void close(Closeable resource) {
        try {
            resource.close();
        } catch (IOException failure) {
            LOG.atDebug().setCause(failure).log("failed to close a resource of the reachability checks");
        }
    }

    private void notifyOfStops(Routing proxy) {
        Set<String> now = targets.values().stream()
                .filter(node -> node.reachability().isStopped())
                .map(Target::name)
                .collect(Collectors.toUnmodifiableSet());
        if (!now.equals(stopped)) {
            stopped = now;
            proxy.changed().run();
        }
    }

    private void notifyOfChanges(Routing proxy) {
        boolean mayEndpointsBeStale = proxy.mayEndpointsBeStale().getAsBoolean();
        SortedSet<String> now = new TreeSet<>();
        targets.forEach((name, node) -> {
            if (node.reachability().isUnreachable(mayEndpointsBeStale)) {
                now.add(name);
            }
        });
        SortedSet<String> before = unreachable;
        SortedSet<String> responding = new TreeSet<>(now);
        responding.removeIf(silences::containsKey);
        if (now.equals(before) && responding.equals(starting)) {
            return;
        }
        responding.stream()
                .filter(name -> !before.contains(name))
                .forEach(name -> LOG.atInfo()
                        .addKeyValue("node", name)
                        .log("a node is starting; routing Services to endpoints on other nodes"));
        now.stream()
                .filter(name -> !responding.contains(name) && (!before.contains(name) || starting.contains(name)))
                .forEach(name -> LOG.atWarn()
                        .addKeyValue("node", name)
                        .log("a node is unreachable; routing Services to endpoints on other nodes"));
        before.stream()
                .filter(name -> !now.contains(name) && targets.containsKey(name))
                .forEach(name -> LOG.atInfo().addKeyValue("node", name).log("a node is reachable again"));
        starting = Collections.unmodifiableSortedSet(responding);
        unreachable = Collections.unmodifiableSortedSet(now);
        proxy.changed().run();
    }

    @Override
    public void close() {
        task.close();
        closeSelector();
    }
}
