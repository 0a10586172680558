package io.kvorum.status;

import io.kvorum.status.ClusterStatus.Certificate;
import io.kvorum.status.ClusterStatus.Datastore;
import io.kvorum.status.ClusterStatus.Health;
import io.kvorum.status.ClusterStatus.Node;
import io.kvorum.status.ClusterStatus.Quorum;
import io.kvorum.status.ClusterStatus.RestoreTest;
import io.kvorum.status.ClusterStatus.Server;
import io.kvorum.status.ClusterStatus.Snapshots;
import io.kvorum.status.ClusterStatus.Task;
import io.kvorum.status.ClusterStatus.Workloads;
import io.kvorum.status.HealthProblem.Severity;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The JSON format of {@link ClusterStatus}. Scripts read it, so fields may be added but not changed. An unknown value is null. */
public final class StatusJson {
    private StatusJson() {}

    public static ObjectNode write(ClusterStatus status) {
        ObjectNode json = object().put("time", text(status.time()))
                .put("reportedBy", status.reportedBy())
                .put("health", status.health().name().toLowerCase(Locale.ROOT));
        ArrayNode problems = json.putArray("problems");
        status.problems().forEach(problems::add);
        ArrayNode details = json.putArray("problemDetails");
        status.problemDetails().forEach(problem -> details.add(write(problem)));
        json.putObject("quorum")
                .put("present", status.quorum().isPresent())
                .put("leader", status.quorum().leader())
                .put("voters", status.quorum().voters())
                .put("reachableVoters", status.quorum().reachableVoters())
                .put("toleratedFailures", status.quorum().toleratedFailures());
        ArrayNode servers = json.putArray("servers");
        status.servers().forEach(server -> servers.add(write(server)));
        ArrayNode nodes = json.putArray("nodes");
        status.nodes().forEach(node -> nodes.add(write(node)));
        json.putObject("datastore")
                .put("kind", status.datastore().kind())
                .put("sizeBytes", status.datastore().sizeBytes())
                .put("quotaBytes", status.datastore().quotaBytes());
        json.set("snapshots", write(status.snapshots()));
        json.set("nextExpiry", write(status.nextExpiry()));
        json.set("workloads", write(status.workloads()));
        json.set(
                "backups",
                status.backups() == null ? json.nullNode() : status.backups().json());
        json.set("volumes", VolumeStatus.json(status.volumes()));
        return json;
    }

    public static ObjectNode write(HealthProblem problem) {
        return object().put("kind", problem.kind())
                .put("object", problem.object())
                .put("severity", problem.severity().name().toLowerCase(Locale.ROOT))
                .put("message", problem.message())
                .put("action", problem.action());
    }

    private static JsonNode write(@Nullable Workloads workloads) {
        return workloads == null
                ? JsonNodeFactory.instance.nullNode()
                : object().put("total", workloads.total()).put("available", workloads.available());
    }

    private static ObjectNode write(Server server) {
        return object().put("name", server.name())
                .put("address", server.address())
                .put("role", server.role())
                .put("reachable", server.isReachable())
                .put("version", server.version())
                .put("lagEntries", server.lagEntries())
                .set("tasks", write(server.tasks()));
    }

    static JsonNode write(@Nullable List<Task> tasks) {
        if (tasks == null) {
            return JsonNodeFactory.instance.nullNode();
        }
        ArrayNode json = JsonNodeFactory.instance.arrayNode();
        tasks.forEach(task -> json.addObject()
                .put("name", task.name())
                .put("state", task.state())
                .put("message", task.message()));
        return json;
    }

    private static ObjectNode write(Node node) {
        return object().put("name", node.name())
                .put("ready", node.isReady())
                .put("roles", node.roles())
                .put("version", node.version());
    }

    static ObjectNode write(Snapshots snapshots) {
        ObjectNode json = object().put("local", text(snapshots.local())).put("s3", text(snapshots.s3()));
        RestoreTest test = snapshots.restoreTest();
        if (test == null) {
            return json.putNull("restoreTest");
        }
        json.putObject("restoreTest")
                .put("time", text(test.time()))
                .put("snapshot", test.snapshot())
                .put("passed", test.isPassed())
                .put("skipped", test.isSkipped())
                .put("message", test.message());
        return json;
    }

    static JsonNode write(@Nullable Certificate certificate) {
        return certificate == null
                ? JsonNodeFactory.instance.nullNode()
                : object().put("name", certificate.name()).put("expires", text(certificate.expires()));
    }

    /** @throws RuntimeException if the document is not a status */
    public static ClusterStatus read(JsonNode json) {
        JsonNode datastore = json.path("datastore");
        return new ClusterStatus(
                Instant.parse(json.path("time").asString("")),
                json.path("reportedBy").asString(""),
                Health.valueOf(json.path("health").asString("").toUpperCase(Locale.ROOT)),
                problems(json),
                quorum(json.path("quorum")),
                json.path("servers").valueStream().map(StatusJson::server).toList(),
                json.path("nodes").valueStream().map(StatusJson::node).toList(),
                new Datastore(
                        datastore.path("kind").asString(""),
                        number(datastore.path("sizeBytes")),
                        number(datastore.path("quotaBytes"))),
                snapshots(json.path("snapshots")),
                certificate(json.path("nextExpiry")),
                workloads(json.path("workloads")),
                BackupStatus.read(json.path("backups")),
                VolumeStatus.read(json.path("volumes")));
    }

    /** Reads the problems of a status document of any release. */
    public static List<HealthProblem> problems(JsonNode status) {
        return status.has("problemDetails")
                ? status.path("problemDetails")
                        .valueStream()
                        .map(StatusJson::problem)
                        .toList()
                : status.path("problems")
                        .valueStream()
                        .map(message -> ProblemKind.UNCLASSIFIED.of("", message.asString("")))
                        .toList();
    }

    public static HealthProblem problem(JsonNode json) {
        return new HealthProblem(
                json.path("kind").asString(""),
                json.path("object").asString(""),
                json.path("severity").asString("").equals("critical") ? Severity.CRITICAL : Severity.WARNING,
                json.path("message").asString(""),
                json.path("action").asString(""));
    }

    private static @Nullable Workloads workloads(JsonNode json) {
        return json.isObject()
                ? new Workloads(
                        json.path("total").asInt(0), json.path("available").asInt(0))
                : null;
    }

    private static Quorum quorum(JsonNode json) {
        return new Quorum(
                json.path("present").asBoolean(false),
                string(json.path("leader")),
                json.path("voters").asInt(0),
                json.path("reachableVoters").asInt(0),
                json.path("toleratedFailures").asInt(0));
    }

    private static Server server(JsonNode json) {
        return new Server(
                json.path("name").asString(""),
                json.path("address").asString(""),
                json.path("role").asString(""),
                json.path("reachable").asBoolean(false),
                string(json.path("version")),
                number(json.path("lagEntries")),
                tasks(json.path("tasks")));
    }

    /** Reads a server's {@code tasks}; null if the server did not report them. */
    public static @Nullable List<Task> tasks(JsonNode json) {
        return json.isArray()
                ? json.valueStream()
                        .map(task -> new Task(
                                task.path("name").asString(""),
                                task.path("state").asString(""),
                                task.path("message").asString("")))
                        .toList()
                : null;
    }

    private static Node node(JsonNode json) {
        return new Node(
                json.path("name").asString(""),
                json.path("ready").asBoolean(false),
                json.path("roles").asString(""),
                json.path("version").asString(""));
    }

    static Snapshots snapshots(JsonNode json) {
        JsonNode test = json.path("restoreTest");
        return new Snapshots(
                time(json.path("local")),
                time(json.path("s3")),
                test.isObject()
                        ? new RestoreTest(
                                Instant.parse(test.path("time").asString("")),
                                test.path("snapshot").asString(""),
                                test.path("passed").asBoolean(false),
                                test.path("skipped").asBoolean(false),
                                test.path("message").asString(""))
                        : null);
    }

    static @Nullable Certificate certificate(JsonNode json) {
        return json.isObject()
                ? new Certificate(
                        json.path("name").asString(""),
                        Instant.parse(json.path("expires").asString("")))
                : null;
    }

    static @Nullable Long number(JsonNode json) {
        return json.isNumber() ? json.asLong() : null;
    }

    static @Nullable String string(JsonNode json) {
        return json.isString() ? json.asString() : null;
    }

    static @Nullable Instant time(JsonNode json) {
        return json.isString() ? Instant.parse(json.asString()) : null;
    }

    static @Nullable String text(@Nullable Instant time) {
        return time == null ? null : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }
}
