package io.kvorum.server.site;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.readiness.Readiness;
import io.kvorum.http.client.ServerClient;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.Version;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.site.SiteRecord;
import io.kvorum.site.SiteRollouts;
import io.kvorum.site.node.Installation;
import io.kvorum.site.node.NodeHealth;
import io.kvorum.site.node.NodeTrial;
import io.kvorum.site.node.ReleaseChange;
import io.kvorum.site.node.RolloutFollower;
import io.kvorum.site.node.RolloutLink;
import io.kvorum.site.node.SettingsChange;
import io.kvorum.site.release.ReleaseFiles;
import io.kvorum.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Starts a node's part of rollouts, and the confirmation of its own changes. Used by the starting thread. */
public record NodeRollouts(NodeContext context, String node, Path dataDir, NodeMonitor monitor, ShutdownStack parts) {
    /** A server reads its own replica. An agent is woken, and asks only in case it has missed that. */
    private static final Duration SERVER_INTERVAL = Duration.ofSeconds(5);

    private static final Duration AGENT_INTERVAL = Duration.ofHours(1);

    public void startOnAgent(Kubelet kubelet, ServerClient servers) {
        new RollbackMarkers(dataDir).write(false, true);
        RolloutFollower follower = start(
                RolloutLink.ofAgent(servers, this::confirmedVersion),
                new ReleaseChange.Sources(null, _ -> servers),
                new SettingsChange(context.trial(), null),
                () -> troubles(kubelet),
                AGENT_INTERVAL);
        var announced = new AtomicReference<>("");
        kubelet.onOwnNode(own -> {
            String id = Optional.ofNullable(own.getMetadata().getAnnotations())
                    .map(all -> all.get(SiteRollouts.ANNOTATION))
                    .orElse("");
            if (!announced.getAndSet(id).equals(id)) {
                follower.wake();
            }
        });
    }

    void startOnServer(Store store, ReleaseChange.Sources sources, SettingsChange settings, @Nullable Kubelet kubelet) {
        new RollbackMarkers(dataDir).write(true, kubelet != null);
        Supplier<Map<String, String>> troubles = () -> {
            Map<String, String> found = troubles(kubelet);
            store.leaderlessSince().ifPresent(_ -> found.put("NoDatastore", "it cannot write to the datastore"));
            return found;
        };
        var _ = start(
                RolloutLink.ofServer(new SiteRecord(store), node, settings, this::confirmedVersion),
                sources,
                settings,
                troubles,
                SERVER_INTERVAL);
    }

    ReleaseFiles files() {
        return new ReleaseFiles(NodeFile.DOWNLOADS.in(dataDir));
    }

    private RolloutFollower start(
            RolloutLink link,
            ReleaseChange.Sources sources,
            SettingsChange settings,
            Supplier<Map<String, String>> troubles,
            Duration interval) {
        var health = new NodeHealth(troubles, context.installation());
        var changes = new RolloutFollower.Changes(
                new ReleaseChange(node, context.installation(), files(), sources), settings);
        RolloutFollower follower =
                parts.started("rollout follower", new RolloutFollower(node, link, changes, health, interval));
        follower.start();
        context.installation().ifPresent(installation -> {
            NodeTrial trial = parts.started("node trial", new NodeTrial(installation, health, follower::wake));
            monitor.watch(trial::problems);
            trial.start();
        });
        return follower;
    }

    private String confirmedVersion() {
        return context.installation().filter(Installation::isOnTrial).isPresent() ? "" : Version.CURRENT.kubernetes();
    }

    private Map<String, String> troubles(@Nullable Kubelet kubelet) {
        Map<String, String> found = new TreeMap<>();
        monitor.problems().stream()
                .filter(problem -> problem.severity() == HealthProblem.Severity.CRITICAL)
                .forEach(problem -> found.put(problem.kind().id(), problem.detail()));
        if (kubelet != null
                && kubelet.findNode(node)
                        .filter(NodeRollouts::isReadyWithThisRelease)
                        .isEmpty()) {
            found.put("NotReady", "the Node is not Ready");
        }
        return found;
    }

    private static boolean isReadyWithThisRelease(Node node) {
        return Readiness.isNodeReady(node)
                && node.getStatus().getNodeInfo() != null
                && Version.CURRENT
                        .kubernetes()
                        .equals(node.getStatus().getNodeInfo().getKubeletVersion());
    }
}
