package io.kvorum.status;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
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
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ObjectNode;

/**
 * The JSON format of {@link ClusterStatus}. Scripts read it, so fields may be added but not changed. An unknown value is null. It is read
 * field by field, because Jackson's analysis of these records would noticeably slow {@code k3s status}.
 */
public final class StatusJson {
    /** Writes times in whole seconds, and holds the mapper so that commands do not create it. */
    private static final class Writer extends ValueSerializer<Instant> {
        static final JsonMapper MAPPER = JsonMapper.builder()
                .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
                .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
                .addModule(new SimpleModule().addSerializer(Instant.class, new Writer()))
                .build();

        @Override
        public void serialize(Instant time, JsonGenerator out, SerializationContext context) {
            out.writeString(time.truncatedTo(ChronoUnit.SECONDS).toString());
        }
    }

    private StatusJson() {}

    /** Writes a status, or a record that contains parts of one. */
    public static ObjectNode write(Record status) {
        return Writer.MAPPER.valueToTree(status);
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
}
