package io.kvorum.status.web;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.StatusJson;
import io.kvorum.status.forecast.Failover;
import io.kvorum.status.monitor.HealthHistory;
import io.kvorum.status.web.AccessControl.User;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Assembles the status and the lists that a user may see. Thread-safe. */
final class PageData {
    static final int MAX_NODES = 50;

    private static final Duration WAIT = Duration.ofSeconds(2);
    /** Limits the scans of one resource to 1/31 of the time. */
    private static final int SCAN_PAUSE_FACTOR = 30;

    private static final Set<ListedResource> WORKLOAD_RESOURCES = Set.of(
            ListedResource.DEPLOYMENTS, ListedResource.STATEFUL_SETS, ListedResource.DAEMON_SETS, ListedResource.PODS);

    private final AccessControl access;
    private final SharedResult status;
    private final Map<ListedResource, SharedResult> lists = new EnumMap<>(ListedResource.class);

    PageData(AccessControl access, Supplier<ClusterStatus> status, HealthHistory history, ProblemScanner scanner) {
        this.access = access;
        // The collector is slow when it waits for a failed server, which is when updates matter most.
        this.status = new SharedResult(() -> json(status.get(), history), 1, System::nanoTime);
        for (ListedResource resource : ListedResource.values()) {
            lists.put(resource, new SharedResult(() -> scanner.scan(resource), SCAN_PAUSE_FACTOR, System::nanoTime));
        }
    }

    ObjectNode read(User user) throws IOException {
        ObjectNode data = JsonMapper.shared().createObjectNode().put("user", user.name());
        Map<ListedResource, SharedResult> allowed = new EnumMap<>(ListedResource.class);
        status.refresh();
        for (Map.Entry<ListedResource, SharedResult> list : lists.entrySet()) {
            if (access.mayList(user, list.getKey())) {
                list.getValue().refresh();
                allowed.put(list.getKey(), list.getValue());
            } else {
                data.putObject(list.getKey().plural()).put("forbidden", true);
            }
        }
        long deadline = System.nanoTime() + WAIT.toNanos();
        JsonNode current = await(status, deadline);
        data.set("status", allowed.keySet().containsAll(WORKLOAD_RESOURCES) ? current : withoutWorkloadNames(current));
        for (Map.Entry<ListedResource, SharedResult> list : allowed.entrySet()) {
            data.set(list.getKey().plural(), await(list.getValue(), deadline));
        }
        return data;
    }

    void cancel() {
        status.cancel();
        lists.values().forEach(SharedResult::cancel);
    }

    private static JsonNode await(SharedResult result, long deadlineNanos) throws InterruptedIOException {
        try {
            return result.await(Duration.ofNanos(deadlineNanos - System.nanoTime()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while collecting the status");
        }
    }

    private static JsonNode withoutWorkloadNames(JsonNode status) {
        if (!(status.deepCopy() instanceof ObjectNode copy) || !copy.has("problems")) {
            return status;
        }
        List.of("problemDetails", "advice", "acknowledged").forEach(field -> removeNames(copy, field));
        copy.path("changes").forEach(change -> removeNames((ObjectNode) change, "problems"));
        StatusJson.problemList(copy.path("problemDetails")).stream()
                .map(HealthProblem::message)
                .forEach(copy.putArray("problems")::add);
        if (copy.path("backups") instanceof ObjectNode backups) {
            backups.remove(List.of("volumes", "unsaved"));
        }
        if (copy.path(Failover.FIELD) instanceof ObjectNode failover) {
            failover.remove("atRisk");
        }
        return copy.without("volumes");
    }

    private static void removeNames(ObjectNode parent, String field) {
        parent.set(
                field,
                StatusJson.tree(StatusJson.problemList(parent.path(field)).stream()
                        .map(PageData::withoutNames)
                        .distinct()
                        .toList()));
    }

    private static HealthProblem withoutNames(HealthProblem problem) {
        ProblemKind kind = ProblemKind.find(problem.kind()).orElse(null);
        if (kind == null || !kind.namesTenants()) {
            return problem;
        }
        String message = switch (kind) {
            case WORKLOAD_UNAVAILABLE -> "At least one workload has no available pod.";
            case WORKLOAD_AT_RISK -> "At least one workload would not survive the loss of a host.";
            case SERVICE_WITHOUT_ENDPOINTS -> "At least one LoadBalancer Service has no endpoints.";
            case DELETED_DATA_KEPT -> "Deleted data is kept for up to seven days.";
            case DELETED_DATA_ERASED -> "Deleted data was erased early, because its disk needed the space.";
            case VOLUME_FILLS_DISK -> "A volume was filling a disk, so its pods may be stopped.";
            case POD_STOPPED -> "Pods were stopped, because they used too much of a resource.";
            case POD_NOISY -> "Pods put a heavy load on a node.";
            case PODS_AWAIT_QUORUM -> "Pods wait for the quorum.";
            default -> "The %s need attention (%s).".formatted(kind.check(), kind.id());
        };
        return kind.of("", message).with(problem.severity());
    }

    /** Keeps the first nodes, starting with those that are not ready, and adds the counts of all. */
    private static ObjectNode json(ClusterStatus full, HealthHistory history) {
        List<ClusterStatus.Node> nodes = full.nodes().stream()
                .sorted(Comparator.comparing(full::isReadyAndReachable))
                .limit(MAX_NODES)
                .toList();
        ObjectNode json = StatusJson.write(full);
        json.set("nodes", StatusJson.tree(nodes));
        json.set("changes", StatusJson.tree(history.changes(full.time())));
        return json.put("nodeCount", full.nodes().size())
                .put(
                        "readyNodeCount",
                        full.nodes().stream().filter(full::isReadyAndReachable).count());
    }
}
