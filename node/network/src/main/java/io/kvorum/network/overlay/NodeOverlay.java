package io.kvorum.network.overlay;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeClaims;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.PendingChanges;
import io.kvorum.network.PodForwarding;
import io.kvorum.network.kernel.NetworkDevice;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains the routes of one IP family to the pods of all other nodes, on a background thread. Create it before the informers start, and start it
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

    /** The interval at which the routes that the kernel has rejected are tried again. */
    private static final Duration RENEWAL = Duration.ofMinutes(1);

    private final OverlayConfig config;
    private final Supplier<List<Node>> nodes;
    private final Consumer<String> annotate;
    private final PendingChanges changes = new PendingChanges();
    private final Consumer<String> loadRules;
    private final PeerSelection selection;

    /** Null if the next update must replace the whole state. */
    private @Nullable OverlayLinks links;

    private Optional<String> damage = Optional.empty();
    private long renewalNanos;

    /** The peers of the last successful update. Unlike the state of {@code links}, they survive a renewal. */
    private SortedMap<String, Peer> routedPeers = new TreeMap<>();

    private final BackgroundTask task;

    /**
     * @param informers must be allowed to read all Nodes
     * @param api must be allowed to update this Node
     */
    public NodeOverlay(Informers informers, ObjectApi api, OverlayConfig config, PodForwarding forwarding) {
        this(config, nodeInformer(informers), api, forwarding);
    }

    private NodeOverlay(OverlayConfig config, Informer<Node> informer, ObjectApi api, PodForwarding forwarding) {
        this(
                config,
                informer::all,
                patch -> api.mergePatch(Node.class, ObjectKey.ofCluster(config.nodeName()), patch),
                forwarding::setOverlayRules);
        informer.onChange((before, after) -> {
            if (isOwn(after) || !inputs(before).equals(inputs(after))) {
                look();
            }
        });
    }

    /** @param annotate applies a merge patch to this Node */
    NodeOverlay(
            OverlayConfig config, Supplier<List<Node>> nodes, Consumer<String> annotate, Consumer<String> loadRules) {
        this.config = config;
        this.nodes = nodes;
        this.annotate = annotate;
        this.loadRules = loadRules;
        this.selection = new PeerSelection(config);

        this.task = BackgroundTask.named("node-overlay")
                .continuously()
                .backoff(Duration.ofSeconds(1), NetworkDevice.CHECK_INTERVAL)
                .expecting(EnvironmentFailed.class, UncheckedIOException.class, KubernetesClientException.class)
                .neededForPods()
                .build(this::syncOnChange);
    }

    private static Informer<Node> nodeInformer(Informers informers) {
        return informers.of(Node.class);
    }

    private boolean isOwn(@Nullable Node node) {
        return node != null && node.getMetadata().getName().equals(config.nodeName());
    }

    /** Returns the values of a Node that the routes and rules depend on. */
    private List<Object> inputs(@Nullable Node node) {
        return node == null
                ? List.of()
                : List.of(
                        Peer.of(node, config.backend(), config.family()),
                        NodeClaims.podCidrs(node),
                        NodeClaims.isServer(node),
                        OverlayRules.sources(node, config.family()));
    }

    public void start() {
        task.start();
    }

    /** Restores whatever was removed from the host, in the background. */
    public void verify() {
        changes.wake();
    }

    /** Signals that nodes may have been added, removed or changed. */
    void look() {
        changes.signal();
    }

    private void syncOnChange() throws InterruptedException {
        boolean isChanged = changes.await(task, RENEWAL);
        if (needsRenewal()) {
            links = null;
        } else if (!isChanged) {
            return;
        }
        changes.gather(GATHER);
        List<Node> all = nodes.get();
        all.stream()
                .filter(this::isOwn)
                .findFirst()
                .ifPresent(
                        own -> NodeClaims.podCidr(own, config.family()).ifPresent(podCidr -> apply(own, podCidr, all)));
        changes.applied();
        Thread.sleep(PAUSE_PER_NODE.multipliedBy(all.size()));
    }

    private boolean needsRenewal() {
        if (links == null) {
            return false;
        }
        damage = links.findDamage();
        return damage.isPresent() || (links.isIncomplete() && System.nanoTime() - renewalNanos > 0);
    }

    private void apply(Node own, IpNetwork podCidr, List<Node> all) {
        OverlayConfig effective = FlannelAnnotations.overwrite(own, config.family())
                .map(config::withPublicAddress)
                .orElse(config);
        OverlayLinks current = links != null && links.isFor(effective, podCidr) ? links : null;
        links = null;
        Uplink uplink = current == null ? Uplink.of(effective) : current.uplink();
        loadRules.accept(OverlayRules.script(effective, uplink, all));
        if (current == null) {
            current = new OverlayLinks(effective, uplink, podCidr);
            renewalNanos = System.nanoTime() + RENEWAL.toNanos();
        }
        SortedMap<String, Peer> peers = selection.select(all);
        try {
            current.connect(peers);
            links = current;
            damage.ifPresent(part -> LOG.atWarn()
                    .addKeyValue("subject", part)
                    .log("restored a part of the pod network that was removed or changed"));
            damage = Optional.empty();
        } finally {
            // Last, because it needs a quorum and the routes do not.
            announce(own, FlannelAnnotations.of(effective, current.identity()));
        }
        if (!peers.equals(routedPeers)) {
            routedPeers = peers;
            LOG.atInfo().addKeyValue("count", peers.size()).log("updated the routes to other nodes");
        }
    }

    private void announce(Node node, SortedMap<String, String> wanted) {
        var known = node.getMetadata().getAnnotations();
        if (known == null || !known.entrySet().containsAll(wanted.entrySet())) {
            annotate.accept(FlannelAnnotations.patch(wanted));
        }
    }

    @Override
    public void close() {
        task.close();
    }
}
