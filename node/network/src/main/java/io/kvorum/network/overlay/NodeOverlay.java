package io.kvorum.network.overlay;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the routes to the pods of all other nodes, on a background thread. Create it before the informers start, and start it
 * afterwards. Closing leaves the routes and the device, so that pods keep working while the process restarts.
 */
public final class NodeOverlay implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeOverlay.class);
    private static final Duration GATHER = Duration.ofMillis(50);

    /**
     * The pause between updates, per node. Finding the changed routes visits every node, so a larger cluster pauses longer and handles
     * more changes at a time.
     */
    private static final Duration PAUSE_PER_NODE = Duration.ofMillis(1);

    private static final Duration RETRY = Duration.ofSeconds(10);
    /** The interval at which all routes are set again, because routes may have been changed manually or the uplink may have been down. */
    private static final Duration RENEWAL = Duration.ofMinutes(1);

    private final OverlayConfig config;
    private final Supplier<List<Node>> nodes;
    private final Consumer<String> annotate;
    /** Coalesces pending changes. */
    private final BlockingQueue<Boolean> changed = new ArrayBlockingQueue<>(1);

    private OverlayLinks links;
    private volatile boolean closed;
    private Thread worker = Thread.currentThread();

    /**
     * @param informers must be allowed to read all Nodes
     * @param api must be allowed to update this Node
     */
    public NodeOverlay(Informers informers, ObjectApi api, OverlayConfig config) {
        this(config, nodeInformer(informers), api);
    }

    private NodeOverlay(OverlayConfig config, Informer<Node> informer, ObjectApi api) {
        this(config, informer::all, patch -> api.mergePatch(Node.class, ObjectKey.ofCluster(config.nodeName()), patch));
        informer.onChange((before, after) -> {
            if (isOwn(after) || !peer(before).equals(peer(after))) {
                look();
            }
        });
    }

    /** @param annotate applies a merge patch to this Node */
    NodeOverlay(OverlayConfig config, Supplier<List<Node>> nodes, Consumer<String> annotate) {
        this.config = config;
        this.nodes = nodes;
        this.annotate = annotate;
        this.links = new OverlayLinks(config);
    }

    private static Informer<Node> nodeInformer(Informers informers) {
        return informers.of(Node.class);
    }

    private boolean isOwn(@Nullable Node node) {
        return node != null && node.getMetadata().getName().equals(config.nodeName());
    }

    private Optional<Peer> peer(@Nullable Node node) {
        return node == null || isOwn(node) ? Optional.empty() : Peer.of(node, config.backend());
    }

    public void start() {
        changed.offer(true);
        worker = Thread.ofVirtual().name("node-overlay").start(this::follow);
    }

    /** Signals that nodes may have been added, removed or changed. */
    void look() {
        changed.offer(true);
    }

    private void follow() {
        try {
            while (!closed) {
                if (changed.poll(RENEWAL.toMillis(), TimeUnit.MILLISECONDS) == null) {
                    links = new OverlayLinks(config);
                }
                Thread.sleep(GATHER);
                changed.clear();
                List<Node> all = nodes.get();
                if (apply(all)) {
                    Thread.sleep(PAUSE_PER_NODE.multipliedBy(all.size()));
                } else {
                    Thread.sleep(RETRY);
                    changed.offer(true);
                }
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean apply(List<Node> all) {
        try {
            for (Node node : all) {
                if (isOwn(node)) {
                    if (node.getSpec() == null || node.getSpec().getPodCIDR() == null) {
                        return true; // Its pod CIDR will arrive with a Node update.
                    }
                    announce(node, links.ensureDevice(node.getSpec().getPodCIDR()));
                    links.connect(peers(all));
                    return true;
                }
            }
            return true;
        } catch (RuntimeException failure) {
            links = new OverlayLinks(config); // The next attempt replaces the whole state.
            LOG.atError().setCause(failure).log("failed to set routes to other nodes, retrying");
            return false;
        }
    }

    private void announce(Node node, String hardwareAddress) {
        SortedMap<String, String> wanted = FlannelAnnotations.of(config, hardwareAddress);
        var known = node.getMetadata().getAnnotations();
        if (known == null || !known.entrySet().containsAll(wanted.entrySet())) {
            annotate.accept(FlannelAnnotations.patch(wanted));
        }
    }

    private SortedMap<String, Peer> peers(List<Node> all) {
        SortedMap<String, Peer> peers = new TreeMap<>();
        all.forEach(node -> peer(node).ifPresent(peer -> peers.put(peer.podCidr(), peer)));
        return peers;
    }

    @Override
    public void close() {
        closed = true;
        worker.interrupt();
    }
}
