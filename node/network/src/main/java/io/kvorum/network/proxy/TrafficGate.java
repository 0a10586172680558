package io.kvorum.network.proxy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.discovery.v1.EndpointSlice;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.PodState;
import io.kvorum.model.IpFamily;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.NftTables;
import io.kvorum.process.CommandFailed;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses the probes of other nodes from a boot until this node has reported its pods and the EndpointSlices agree, so that they send no
 * traffic to the pod addresses of the previous boot. The state is an nftables table, which survives a restart of the process. One owner
 * starts and closes it; any thread may read it.
 */
public final class TrafficGate implements AutoCloseable {
    /** The time in which the other nodes stop using an endpoint, after {@link #divert} or the deletion of its pod. */
    public static final Duration MOVE_TIME = Duration.ofSeconds(2);

    private static final Logger LOG = LoggerFactory.getLogger(TrafficGate.class);
    private static final String TABLE = "kvorum-startup";
    private static final String REMOVAL = "table ip %1$s\ndelete table ip %1$s\n".formatted(TABLE);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    /** A tenant can write an EndpointSlice that never agrees. */
    private static final Duration ENDPOINTS_DEADLINE = Duration.ofSeconds(30);
    /** The time that the control plane needs to remove the endpoints of nodes that did not return from a power failure. */
    private static final Duration NODE_EXPIRY = Duration.ofMinutes(1);

    private final Informer<EndpointSlice> slices;
    private final KubernetesClient client;
    private final String nodeName;
    private final IpFamily family;
    private final BackgroundTask task = BackgroundTask.named("traffic-gate")
            .every(CHECK_INTERVAL)
            .backoff(CHECK_INTERVAL, Duration.ofSeconds(2))
            .expecting(CommandFailed.class, KubernetesClientException.class)
            .build(this::openIfCurrent);
    private volatile BooleanSupplier hasReportedPods = () -> false;
    private volatile boolean isAfterBoot;
    private volatile boolean isOpen;
    private volatile @Nullable Long reportedAtNanos;

    /** @param client must be allowed to list this node's pods */
    public TrafficGate(Informers informers, KubernetesClient client, String nodeName, IpFamily family) {
        this.family = family;
        this.slices = informers.of(EndpointSlice.class);
        this.client = client;
        this.nodeName = nodeName;
    }

    /**
     * Call it before the kubelet listens and before the service proxy starts.
     *
     * @param hasReportedPods true once the API server has the current status of all pods of this node
     */
    public void start(int kubeletPort, BooleanSupplier hasReportedPods) {
        this.hasReportedPods = hasReportedPods;
        isAfterBoot = NftTables.isGone(family, NftScript.TABLE) || !NftTables.isGone(family, TABLE);
        if (isAfterBoot) {
            try {
                NftTables.load(family, REMOVAL + rules(kubeletPort));
            } catch (CommandFailed failure) {
                LOG.atWarn()
                        .addKeyValue("reason", failure.getMessage())
                        .log("failed to delay traffic from other nodes until this node has reported its pods");
            }
        }
        task.start();
    }

    private static String rules(int kubeletPort) {
        return """
                add table ip %1$s
                add chain ip %1$s input { type filter hook input priority filter + 20; policy accept; }
                add rule ip %1$s input ip dscp %2$d tcp dport %3$d reject with tcp reset
                """.formatted(TABLE, NodeProber.DSCP, kubeletPort);
    }

    /**
     * Makes the other nodes send no new connections to this node's pods, because the host shuts down. They see it as a node that has booted:
     * its host refuses their probes, and its pod network does not respond.
     *
     * @param nodeAddress the address that they probe
     */
    public void divert(int kubeletPort, String nodeAddress) {
        task.close();
        try {
            NftTables.load(
                    family,
                    REMOVAL
                            + rules(kubeletPort)
                            + "insert rule ip %s input ip daddr != %s ip dscp %d tcp dport %d drop\n"
                                    .formatted(TABLE, nodeAddress, NodeProber.DSCP, kubeletPort));
        } catch (CommandFailed failure) {
            LOG.atWarn()
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to move traffic to other nodes before the shutdown");
        }
    }

    private void openIfCurrent() {
        if (reportedAtNanos == null) {
            if (!hasReportedPods.getAsBoolean()) {
                return;
            }
            reportedAtNanos = System.nanoTime();
        }
        if (isAfterBoot) {
            if (!isReportOlderThan(ENDPOINTS_DEADLINE) && !areCurrent(slices.all(), nodeName, listPods())) {
                return;
            }
            NftTables.load(family, REMOVAL);
            LOG.atInfo().log("this node has reported its pods and accepts traffic from other nodes");
        }
        isOpen = true;
        task.cancel();
    }

    /** Returns true from a boot until this node accepts traffic from other nodes. */
    public boolean isClosed() {
        return isAfterBoot && !isOpen;
    }

    /** Bypasses the informer, which may not have the reported statuses yet. */
    private List<Pod> listPods() {
        return client.pods()
                .inAnyNamespace()
                .withField("spec.nodeName", nodeName)
                .list()
                .getItems();
    }

    /** Returns true if each serving endpoint of the node has the address of a ready pod. */
    static boolean areCurrent(List<EndpointSlice> slices, String nodeName, List<Pod> pods) {
        Set<String> ready = pods.stream()
                .filter(PodState::isReady)
                .flatMap(pod -> pod.getStatus().getPodIPs().stream()
                        .map(ip -> pod.getMetadata().getUid() + "/" + ip.getIp()))
                .collect(Collectors.toSet());
        return slices.stream()
                .flatMap(slice -> Stream.ofNullable(slice.getEndpoints()).flatMap(List::stream))
                .filter(endpoint -> nodeName.equals(endpoint.getNodeName()))
                .filter(endpoint -> endpoint.getTargetRef() != null
                        && "Pod".equals(endpoint.getTargetRef().getKind()))
                .filter(endpoint -> endpoint.getConditions() != null
                        && Boolean.TRUE.equals(endpoint.getConditions().getServing()))
                .flatMap(endpoint -> endpoint.getAddresses().stream()
                        .map(ip -> endpoint.getTargetRef().getUid() + "/" + ip))
                .allMatch(ready::contains);
    }

    /** Returns true if the control plane may not have been able to remove the endpoints of nodes that failed before this one started. */
    boolean mayEndpointsBeStale() {
        return !isReportOlderThan(isAfterBoot ? NODE_EXPIRY : Duration.ZERO);
    }

    private boolean isReportOlderThan(Duration age) {
        Long at = reportedAtNanos;
        return at != null && System.nanoTime() - at >= age.toNanos();
    }

    @Override
    public void close() {
        task.close();
    }
}
