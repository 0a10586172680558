package io.kvorum.site;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.site.release.Release;
import io.kvorum.site.release.ReleaseSource;
import io.kvorum.status.ClusterStatus;
import io.kvorum.supervisor.RequestRejected;
import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Plans and starts an upgrade on the server that downloads its release. Thread-safe. */
public record UpgradePlanner(
        SiteRecord record, Supplier<ClusterStatus> status, ReleaseSource source, String server, String serverUrl) {
    /**
     * The arguments of {@code k3s upgrade}.
     *
     * @param version empty for that of the channel
     * @param retry true to try a release that has failed before
     */
    public record Request(String version, String channel, boolean dryRun, boolean retry) {}

    /**
     * @param id of the rollout; empty if none was started
     * @param nodes in the order of their restarts; empty if there is nothing to do
     */
    public record Plan(String id, String subject, List<String> nodes) {}

    /** @throws RequestRejected with the reason why the upgrade cannot start */
    Plan start(Request request, boolean isScheduled) throws IOException {
        SiteState state = record.read();
        SiteRecord.requireIdle(state);
        String version = request.version().isEmpty() ? source.versionOf(request.channel()) : request.version();
        ClusterStatus current = status.get();
        requireWindow(version, current);
        List<String> nodes = nodesOf(current, true, running -> Release.isNewer(version, running));
        Rollout last = state.rollout();
        boolean isDone = last != null
                && last.phase() == Rollout.Phase.DONE
                && last.change().version().equals(version)
                && last.nodes().containsAll(nodes);
        boolean isRejected = state.rejectedVersions().contains(version) && !request.retry();
        if (isScheduled && (nodes.isEmpty() || isDone || isRejected)) {
            return new Plan("", "", List.of());
        }
        if (isRejected) {
            throw new RequestRejected(
                    400, "%s has failed on this site before; to try it again, add --retry".formatted(version));
        }
        var change = new Change(source.find(version), server, serverUrl, List.of(), "", isScheduled, !request.retry());
        if (nodes.isEmpty()) {
            return new Plan("", change.subject(), nodes);
        }
        requireAllNodes(current, nodes);
        List<HealthProblem> obstacles = RolloutSteps.obstacles(current.problemDetails());
        if (!obstacles.isEmpty()) {
            throw new RequestRejected(
                    400,
                    "the site is not healthy: %s Correct that, or run k3s status --acknowledge %s"
                            .formatted(
                                    obstacles.getFirst().message(),
                                    obstacles.getFirst().id()));
        }

        return new Plan(
                request.dryRun()
                        ? ""
                        : record.start(state, change, nodes, current.problemDetails())
                                .id(),
                change.subject(),
                nodes);
    }

    /** An acknowledgement does not lift this. The new release checks its own window, on each node. */
    private static void requireWindow(String version, ClusterStatus status) {
        if (ReleaseWindow.PREVIOUS.isNewerThan(version)) {
            throw new RequestRejected(
                    400,
                    "%s is too old: a site can return only to %s".formatted(version, ReleaseWindow.PREVIOUS_VERSION));
        }
        versionsOf(status, true)
                .forEach((node, running) -> ReleaseWindow.refusal("node " + node, running)
                        .ifPresent(reason -> {
                            throw new RequestRejected(400, reason);
                        }));
    }

    /** Orders the nodes whose version matches: the leader is the last server, and agents follow. */
    public static List<String> nodesOf(ClusterStatus status, boolean includesAgents, Predicate<String> version) {
        Map<String, String> versions = versionsOf(status, includesAgents);
        versions.values().removeIf(version.negate());
        return List.copyOf(versions.keySet());
    }

    /** The version of a server that is down is empty, unless it has a Node. */
    static Map<String, String> versionsOf(ClusterStatus status, boolean includesAgents) {
        Map<String, String> versions = new LinkedHashMap<>();
        status.servers().stream()
                .sorted(Comparator.comparing(
                        each -> each.name().equals(status.quorum().leader())))
                .forEach(each -> versions.put(each.name(), Objects.requireNonNullElse(each.version(), "")));
        if (includesAgents) {
            status.nodes().forEach(node -> versions.putIfAbsent(node.name(), node.version()));
        }
        return versions;
    }

    /** @throws RequestRejected if one of the nodes is down, even if that is acknowledged */
    public static void requireAllNodes(ClusterStatus status, List<String> nodes) {
        Stream.concat(
                        status.servers().stream()
                                .filter(each -> !each.isReachable())
                                .map(ClusterStatus.Server::name),
                        status.nodes().stream()
                                .filter(node -> !node.isReady() && nodes.contains(node.name()))
                                .map(ClusterStatus.Node::name))
                .findFirst()
                .ifPresent(node -> {
                    throw new RequestRejected(400, "%s is down; start it, or delete its Node".formatted(node));
                });
    }
}
