package io.kvorum.server.failover;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.HostOutage;
import io.kvorum.controlplane.FailoverProfile;
import io.kvorum.engine.member.ClusterMember;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.proxy.NodeProber;
import io.kvorum.store.StoreException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes all nodes and records each {@link HostOutage} on its Node, where the leader's controllers act on it. Runs on every server, so a
 * leader change does not delay the detection. Writes nothing while all hosts respond. One owner starts and closes it.
 */
public final class OutageReporter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutageReporter.class);
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);
    private static final Duration OUTAGE_INTERVAL = Duration.ofMillis(200);
    private static final Duration RECENT = Duration.ofMinutes(1);
    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(10);

    private final ObjectApi api;
    private final String serverName;
    private final ClusterMembership membership;
    private final boolean isExplicit;
    private final OutageDetector detector = new OutageDetector();
    private final Informers informers;
    private final Informer<Node> nodes;
    private final NodeProber prober = new NodeProber();
    private final BackgroundTask task = BackgroundTask.named("outage-reporter")
            .every(() -> hasRecentSilence() ? OUTAGE_INTERVAL : IDLE_INTERVAL)
            .backoff(OUTAGE_INTERVAL, IDLE_INTERVAL)
            .expecting(KubernetesClientException.class, StoreException.class)
            .build(this::report);

    /** @param client closed with this object */
    public OutageReporter(
            KubernetesClient client, String serverName, ClusterMembership membership, FailoverProfile profile) {
        this.api = new ObjectApi(client);
        this.serverName = serverName;
        this.membership = membership;
        this.isExplicit = profile == FailoverProfile.ON;
        this.informers = new Informers(client);
        this.nodes = informers.of(Node.class);
    }

    public void start() {
        task.start();
    }

    private boolean hasRecentSilence() {
        return prober.silences().values().stream()
                .anyMatch(silence -> silence.duration().compareTo(RECENT) < 0);
    }

    private void report() throws InterruptedException {
        if (!nodes.isListed() && !informers.start(LIST_TIMEOUT)) {
            throw new KubernetesClientException("timed out waiting for the list of nodes");
        }
        List<Node> all = nodes.all();
        List<Node> watched = isExplicit || OutageDetector.hasSeveralServers(all, membership::servers) ? all : List.of();
        prober.setNodes(watched.stream()
                .filter(node -> !serverName.equals(node.getMetadata().getName()))
                .toList());
        Set<String> down = detector.downHosts(watched, prober.silences(), System.nanoTime());
        List<ClusterMember> servers = down.isEmpty() ? List.of() : membership.servers();
        for (Node node : all) {
            Node wanted = down.contains(node.getMetadata().getName())
                    ? HostOutage.withReport(
                            node,
                            serverName,
                            OutageDetector.requiredReports(node, OutageDetector.reporters(node, servers)),
                            isExplicit)
                    : HostOutage.withoutReport(node, serverName);
            if (!wanted.equals(node)) {
                update(wanted);
            }
        }
    }

    /** After a conflict, usually with another server's report, the next run decides again. */
    private void update(Node node) {
        try {
            if (HostOutage.isConfirmed(api.update(node))) {
                LOG.atWarn()
                        .addKeyValue("node", node.getMetadata().getName())
                        .log("the servers agree that a node's host is down");
            }
        } catch (KubernetesClientException failure) {
            if (failure.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                throw failure;
            }
        }
    }

    @Override
    public void close() {
        task.close();
        prober.close();
        informers.close();
        api.client().close();
    }
}
