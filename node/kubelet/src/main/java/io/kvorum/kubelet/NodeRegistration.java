package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.client.ObjectApi;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.csi.VolumesInUse;
import io.kvorum.kubelet.fibrechannel.FibreChannelDisksInUse;
import io.kvorum.kubelet.iscsi.IscsiDisksInUse;
import io.kvorum.kubelet.node.NodeHealthCheck;
import io.kvorum.kubelet.node.NodeStatusReporter;
import io.kvorum.kubelet.node.RecentValue;
import io.kvorum.kubelet.node.RegisteredSettings;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.task.TaskRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The kubelet's component that registers the Node, renews its lease and reports its status. One owner starts and closes it. */
final class NodeRegistration implements AutoCloseable {
    private final KubeletConfig config;
    private final ObjectApi api;
    private final Supplier<Optional<Node>> cachedNode;
    private final RecentValue<List<String>> recentVolumes = new RecentValue<>(System::nanoTime);
    private final NodeHealthCheck healthCheck;
    private final NodeStatusReporter statusReporter;

    /** @param obstacle a further reason why the node is not Ready */
    NodeRegistration(KubeletContext context, TaskRegistry tasks, Supplier<Optional<String>> obstacle) {
        this.config = context.config();
        this.api = context.api();
        this.cachedNode = context.cachedNode();
        this.healthCheck = new NodeHealthCheck(
                context.runtime().cri(),
                tasks,
                new NodeHealthCheck.Readiness(
                        context.runtime()::isUp, obstacle, context.runtime().networkAdvice()),
                context.pressure()::look,
                this::volumesInUse,
                context.devices()::counts);
        var sources = new NodeStatusReporter.Sources(healthCheck::now, healthCheck::runtimeVersion, cachedNode);
        this.statusReporter = new NodeStatusReporter(
                config, context.api(), context.events(), context.hostName(), sources, context.clock());
    }

    void start() {
        statusReporter.start();
    }

    void addChecksTo(NodeMonitor monitor) {
        var settings = RegisteredSettings.of(config.identity());
        // the delay lets the registration set the labels
        monitor.measure(NodeMonitor.Schedule.every(Duration.ofMinutes(1)).after(Duration.ofSeconds(10)), () -> {
            Optional<Node> node =
                    cachedNode.get().filter(_ -> !statusReporter.nodeUid().isEmpty());
            return node.isPresent() ? settings.check(node.get(), api) : List.of();
        });
    }

    /** Blocks until the Node exists with its first status. */
    void awaitRegistered() throws InterruptedException {
        statusReporter.awaitRegistered();
    }

    /** Blocks until the Node is registered or found in a server's replica. Needs no quorum. */
    void awaitKnown() throws InterruptedException {
        statusReporter.awaitKnown();
    }

    /** The UID of the most recently registered Node; empty before registration. */
    String nodeUid() {
        return statusReporter.nodeUid();
    }

    /** Reports the node as not Ready from now on. */
    void reportShutdown() {
        healthCheck.shutDown();
        statusReporter.reportSoon();
    }

    void renewLease() {
        statusReporter.renewSoon();
    }

    /** The search visits every pod's directory, so it runs at each check only on a node with attached volumes. */
    private List<String> volumesInUse() {
        boolean hasNoneAttached = cachedNode
                .get()
                .map(Node::getStatus)
                .filter(status -> status.getVolumesAttached().isEmpty())
                .isPresent();
        return recentVolumes.get(last -> last.isEmpty() && hasNoneAttached, this::findVolumesInUse);
    }

    private List<String> findVolumesInUse() {
        return Stream.of(
                        new VolumesInUse(config.paths()).names(),
                        new IscsiDisksInUse(config.paths()).names(),
                        new FibreChannelDisksInUse(config.paths()).names())
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void close() {
        statusReporter.close();
    }
}
