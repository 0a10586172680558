package io.kvorum.network.proxy;

import io.kvorum.model.task.BackgroundTask;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes other nodes continuously with TCP connections that close immediately. A refused connection also counts as a response, because
 * the node's kernel sends it. Runs on a background thread. Thread-safe.
 */
final class NodeProber implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeProber.class);
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(500);
    /**
     * The average time between any two probes, so that each node is probed less often in a large cluster. A probe costs both sides
     * together about 0.2 ms of CPU time.
     */
    private static final Duration PROBE_SPACING = Duration.ofMillis(40);
    /** After this time the kernel would retransmit the SYN. */
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private record Target(InetSocketAddress address, NodeReachability reachability) {}

    private record Probe(Target node, long sentNanos) {}

    private final Runnable changed;
    private final BackgroundTask task;
    private final AtomicBoolean hasNewNodes = new AtomicBoolean();
    private volatile SortedMap<String, InetSocketAddress> wanted = Collections.emptySortedMap();
    private volatile SortedSet<String> unreachable = Collections.emptySortedSet();
    /** Replaced and closed under this object's lock. */
    private volatile Selector selector;
    /** Used only by the prober's thread. */
    private SortedMap<String, Target> targets = new TreeMap<>();

    /** @param changed called when {@link #unreachable} has changed; must not block */
    NodeProber(Runnable changed) {
        this(changed, openSelector());
    }

    NodeProber(Runnable changed, Selector selector) {
        this.changed = changed;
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

    /** All probed nodes. */
    SortedSet<String> nodes() {
        return Collections.unmodifiableSortedSet(new TreeSet<>(wanted.keySet()));
    }

    /** The nodes that have stopped responding. */
    SortedSet<String> unreachable() {
        return unreachable;
    }

    /** Sends the probes that are due, and receives responses until the next one is due. */
    private void probeAndReceive() throws IOException, InterruptedException {
        if (!selector.isOpen()) {
            reopenSelector();
        }
        timeOutProbes();
        long waitMillis = probeDueNodes();
        notifyOfChanges();
        if (waitMillis == 0) {
            task.progressed();
        }
        try {
            task.idle(() -> selector.select(this::receive, waitMillis));
        } catch (IOException failure) {
            closeSelector();
            throw failure;
        }
        if (Thread.interrupted()) {
            throw new InterruptedException(); // A pending interrupt would end every selection at once.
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
            if (node.reachability().nanosUntilNext(now) <= 0) {
                node.reachability().asked(now, probeInterval());
                probe(node, now);
            }
            next = Math.min(next, node.reachability().nanosUntilNext(now));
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
                            : new Target(address, new NodeReachability(now + next.size() * PROBE_SPACING.toNanos())));
        });
        targets = next;
    }

    private Duration probeInterval() {
        Duration all = PROBE_SPACING.multipliedBy(targets.size());
        return all.compareTo(PROBE_INTERVAL) > 0 ? all : PROBE_INTERVAL;
    }

    private void probe(Target node, long now) {
        try {
            SocketChannel channel = SocketChannel.open();
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_LINGER, 0); // Leaves no state in the kernel.
            SelectionKey key = channel.register(selector, SelectionKey.OP_CONNECT, new Probe(node, now));
            receive(key, () -> channel.connect(node.address()));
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
     * Records a node's response. One response completes all pending probes of that node, because a retransmitted probe would look like a
     * slow one.
     */
    private void recordResponse(Probe probe, NodeReachability.Answer answer) {
        probe.node().reachability().answered(answer, probe.sentNanos(), System.nanoTime(), probeInterval());
        end(other -> other.node().equals(probe.node()));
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

    private void notifyOfChanges() {
        SortedSet<String> now = new TreeSet<>();
        targets.forEach((name, node) -> {
            if (node.reachability().isSilent()) {
                now.add(name);
            }
        });
        SortedSet<String> before = unreachable;
        if (now.equals(before)) {
            return;
        }
        now.stream()
                .filter(name -> !before.contains(name))
                .forEach(name -> LOG.atWarn()
                        .addKeyValue("node", name)
                        .log("a node is unreachable; routing Services to endpoints on other nodes"));
        before.stream()
                .filter(name -> !now.contains(name) && targets.containsKey(name))
                .forEach(name -> LOG.atInfo().addKeyValue("node", name).log("a node is reachable again"));
        unreachable = Collections.unmodifiableSortedSet(now);
        changed.run();
    }

    @Override
    public void close() {
        task.close();
        closeSelector();
    }
}
