package io.kvorum.network.proxy;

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
    private static final Duration USUAL = Duration.ofMillis(500);
    /**
     * The average time between any two probes, so that each node is probed less often in a large cluster. A probe costs both sides
     * together about 0.2 ms of CPU time.
     */
    private static final Duration APART = Duration.ofMillis(40);
    /** After this time the kernel would retransmit the SYN. */
    private static final Duration LONGEST_WAIT = Duration.ofSeconds(1);

    private record Asked(InetSocketAddress address, NodeReachability check) {}

    private record Question(Asked node, long at) {}

    private final Runnable changed;
    private final Selector selector;
    private final AtomicBoolean hasNewNodes = new AtomicBoolean();
    private volatile SortedMap<String, InetSocketAddress> wanted = Collections.emptySortedMap();
    private volatile SortedSet<String> silent = Collections.emptySortedSet();
    private volatile boolean isClosed;
    /** Used only by the prober's thread. */
    private SortedMap<String, Asked> asked = new TreeMap<>();

    /** @param changed called when {@link #silent} has changed; must not block */
    NodeProber(Runnable changed) {
        this.changed = changed;
        try {
            this.selector = Selector.open();
        } catch (IOException noSpace) {
            throw new UncheckedIOException("failed to start the node reachability checks", noSpace);
        }
        Thread.ofPlatform().name("node-checks").daemon().start(this::run);
    }

    /** @param nodes the nodes to probe from now on, by name */
    void ask(SortedMap<String, InetSocketAddress> nodes) {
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
    SortedSet<String> silent() {
        return silent;
    }

    private void run() {
        try (selector) {
            long waitMillis = 0;
            while (!isClosed) {
                selector.select(this::hear, waitMillis);
                giveUpOldQuestions();
                waitMillis = askWhoIsDue();
                tell();
            }
            selector.keys().forEach(NodeProber::end);
        } catch (IOException failure) {
            LOG.atError()
                    .setCause(failure)
                    .log("node reachability checks failed and stay disabled until the next restart");
        }
    }

    /** @return the time to wait for responses until the next probe, at least 1 ms; 0 means forever */
    private long askWhoIsDue() {
        long now = System.nanoTime();
        if (hasNewNodes.getAndSet(false)) {
            adopt(now);
        }
        long next = Long.MAX_VALUE;
        for (Asked node : asked.values()) {
            if (node.check().nanosUntilNext(now) <= 0) {
                node.check().asked(now, usual());
                ask(node, now);
            }
            next = Math.min(next, node.check().nanosUntilNext(now));
        }
        return asked.isEmpty() ? 0 : Duration.ofNanos(next).toMillis() + 1;
    }

    private void adopt(long now) {
        SortedMap<String, Asked> next = new TreeMap<>();
        wanted.forEach((name, address) -> {
            Asked known = asked.get(name);
            next.put(
                    name,
                    known != null && known.address().equals(address)
                            ? known
                            : new Asked(address, new NodeReachability(now + next.size() * APART.toNanos())));
        });
        asked = next;
    }

    private Duration usual() {
        Duration all = APART.multipliedBy(asked.size());
        return all.compareTo(USUAL) > 0 ? all : USUAL;
    }

    private void ask(Asked node, long now) {
        try {
            SocketChannel channel = SocketChannel.open();
            channel.configureBlocking(false);
            channel.setOption(StandardSocketOptions.SO_LINGER, 0); // Leaves no state in the kernel.
            SelectionKey key = channel.register(selector, SelectionKey.OP_CONNECT, new Question(node, now));
            hear(key, () -> channel.connect(node.address()));
        } catch (IOException noSpace) {
            LOG.atDebug().setCause(noSpace).log("failed to start a node reachability check");
        }
    }

    private interface Attempt {
        boolean isConnected() throws IOException;
    }

    private void hear(SelectionKey key) {
        hear(key, ((SocketChannel) key.channel())::finishConnect);
    }

    private void hear(SelectionKey key, Attempt attempt) {
        var question = (Question) key.attachment();
        try {
            if (!attempt.isConnected()) {
                return;
            }
            answered(question, NodeReachability.Answer.TAKEN);
        } catch (ConnectException rejected) {
            answered(question, NodeReachability.Answer.REFUSED);
        } catch (IOException | UnsupportedAddressTypeException unreachable) {
            LOG.atTrace().setCause(unreachable).log("no route to a node");
        }
        end(key);
    }

    /**
     * Records a node's response. One response completes all pending probes of that node, because a retransmitted probe would look like a
     * slow one.
     */
    private void answered(Question question, NodeReachability.Answer answer) {
        question.node().check().answered(answer, question.at(), System.nanoTime(), usual());
        end(other -> other.node().equals(question.node()));
    }

    private void giveUpOldQuestions() {
        long now = System.nanoTime();
        end(question -> now - question.at() > LONGEST_WAIT.toNanos());
    }

    private void end(Predicate<Question> which) {
        selector.keys().stream()
                .filter(key -> key.isValid() && which.test((Question) key.attachment()))
                .forEach(NodeProber::end);
    }

    private static void end(SelectionKey key) {
        try {
            key.channel().close();
        } catch (IOException failure) {
            LOG.atDebug().setCause(failure).log("failed to close a reachability check connection");
        }
    }

    private void tell() {
        SortedSet<String> now = new TreeSet<>();
        asked.forEach((name, node) -> {
            if (node.check().isSilent()) {
                now.add(name);
            }
        });
        SortedSet<String> before = silent;
        if (now.equals(before)) {
            return;
        }
        now.stream()
                .filter(name -> !before.contains(name))
                .forEach(name -> LOG.atWarn()
                        .addKeyValue("node", name)
                        .log("a node is unreachable; routing Services to endpoints on other nodes"));
        before.stream()
                .filter(name -> !now.contains(name) && asked.containsKey(name))
                .forEach(name -> LOG.atInfo().addKeyValue("node", name).log("a node is reachable again"));
        silent = Collections.unmodifiableSortedSet(now);
        changed.run();
    }

    @Override
    public void close() {
        isClosed = true;
        selector.wakeup();
    }
}
