package io.kvorum.status;

import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.status.ClusterStatus.Certificate;
import io.kvorum.status.ClusterStatus.Task;
import io.kvorum.status.node.NodeProblemJson;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The state that one server reports about itself. Servers of different releases exchange it, so fields may only be added.
 *
 * @param tasks the background tasks that are not healthy
 * @param waitingPods the reason why each pod of its node waits for the quorum, by {@code NAMESPACE/NAME}
 */
record ServerReport(
        String name,
        String version,
        DatastoreProbe.Replica replica,
        SnapshotState snapshots,
        @Nullable Certificate nextExpiry,
        List<Task> tasks,
        SortedMap<String, String> waitingPods,
        List<String> unsupportedSettings,
        Host host) {
    /** Keeps a report below the size that {@link PeerClient} accepts. */
    private static final int MAX_TASKS = 20;

    private static final int MAX_WAITING_PODS = 50;

    record Details(
            ClusterStatus.Snapshots snapshots, @Nullable Certificate nextExpiry, List<Task> tasks) {}

    /**
     * The server's findings about itself, and the values that are compared with other servers.
     *
     * @param flags those that should be the same on all servers
     * @param virtualIps true for each one that this server holds, and false for the others
     */
    record Host(List<NodeProblem> problems, Map<String, String> flags, Map<String, Boolean> virtualIps, Instant time) {
        private ObjectNode json() {
            ObjectNode json = JsonNodeFactory.instance.objectNode().put("time", time.toString());
            json.set("problems", NodeProblemJson.write(problems));
            flags.forEach(json.putObject("flags")::put);
            virtualIps.forEach(json.putObject("virtualIps")::put);
            return json;
        }

        private static Host of(JsonNode json) {
            Map<String, String> flags = new TreeMap<>();
            json.path("flags").forEachEntry((flag, value) -> flags.put(flag, value.asString("")));
            Map<String, Boolean> virtualIps = new TreeMap<>();
            json.path("virtualIps").forEachEntry((address, isHeld) -> virtualIps.put(address, isHeld.asBoolean(false)));
            return new Host(
                    NodeProblemJson.read(json.path("problems")),
                    flags,
                    virtualIps,
                    Instant.parse(json.path("time").asString("")));
        }
    }

    ServerReport {
        unsupportedSettings = List.copyOf(unsupportedSettings);
        waitingPods = Collections.unmodifiableSortedMap(new TreeMap<>(waitingPods));
    }

    /** Selects the tasks for a report, starting with the worst state. */
    static List<Task> unhealthy(List<TaskHealth> all) {
        return all.stream()
                .filter(task -> task.state() != TaskHealth.State.HEALTHY)
                .sorted(Comparator.comparing(TaskHealth::state).reversed())
                .limit(MAX_TASKS)
                .map(task -> new Task(task.name(), task.state().name().toLowerCase(Locale.ROOT), task.describe()))
                .toList();
    }

    ObjectNode json() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("name", name)
                .put("version", version)
                .put("leader", replica.isLeader())
                .put("connected", replica.isConnected())
                .put("appliedIndex", replica.appliedIndex())
                .put("sizeBytes", replica.sizeBytes())
                .put("problem", replica.problem())
                .put("cluster", replica.cluster())
                .put("unsupportedSettings", UnsupportedSettings.format(unsupportedSettings))
                .put("localSnapshotOverdue", snapshots.isLocalOverdue())
                .put("s3SnapshotOverdue", snapshots.isS3Overdue());
        json.setAll(StatusJson.write(new Details(snapshots.latest(), nextExpiry, tasks)));
        ObjectNode waiting = json.putObject("waitingPods");
        waitingPods.entrySet().stream()
                .limit(MAX_WAITING_PODS)
                .forEach(pod -> waiting.put(pod.getKey(), pod.getValue()));
        return json.set("host", host.json());
    }

    static ServerReport of(JsonNode json) {
        SortedMap<String, String> waitingPods = new TreeMap<>();
        json.path("waitingPods").forEachEntry((pod, reason) -> waitingPods.put(pod, reason.asString("")));
        return new ServerReport(
                json.path("name").asString(""),
                json.path("version").asString(""),
                new DatastoreProbe.Replica(
                        json.path("leader").asBoolean(false),
                        json.path("connected").asBoolean(false),
                        StatusJson.number(json.path("appliedIndex")),
                        StatusJson.number(json.path("sizeBytes")),
                        StatusJson.string(json.path("problem")),
                        json.path("cluster").asString("")),
                new SnapshotState(
                        StatusJson.snapshots(json.path("snapshots")),
                        json.path("localSnapshotOverdue").asBoolean(false),
                        json.path("s3SnapshotOverdue").asBoolean(false)),
                StatusJson.certificate(json.path("nextExpiry")),
                StatusJson.tasks(json.path("tasks")),
                waitingPods,
                UnsupportedSettings.parse(json.path("unsupportedSettings").asString("")),
                Host.of(json.path("host")));
    }
}
