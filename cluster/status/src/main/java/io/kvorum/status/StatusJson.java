package io.kvorum.status;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.model.health.HealthProblem.Severity;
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
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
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
    private static final Set<String> OWN_FIELDS = Set.of(
            "time reportedBy health problems problemDetails quorum servers nodes datastore snapshots nextExpiry workloads site virtualIps advice acknowledged"
                    .split(" "));

    /** Writes times in whole seconds, and holds the mapper so that commands do not create it. */
    private static final class Writer extends ValueSerializer<Instant> {
        static final JsonMapper MAPPER = JsonMapper.builder()
                .changeDefaultVisibility(visible -> visible.withIsGetterVisibility(Visibility.NONE))
                .enable(EnumFeature.WRITE_ENUMS_TO_LOWERCASE)
                .addModule(new SimpleModule().addSerializer(Instant.class, new Writer()))
                .build();

        @Override
        public void serialize(Instant time, JsonGenerator out, SerializationContext context) {
            out.writeString(text(time));
        }
    }

    private StatusJson() {}

    /** Writes a status, or a record that contains parts of one. */
    public static ObjectNode write(Record status) {
        ObjectNode json = Writer.MAPPER.valueToTree(status);
        return status instanceof ClusterStatus whole ? json.setAll(whole.fields()) : json;
    }

    /** Writes a list of records. */
    public static JsonNode tree(List<? extends Record> parts) {
        return Writer.MAPPER.valueToTree(parts);
    }

    static String text(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    /** @throws RuntimeException if the document is not a status */
    public static ClusterStatus read(JsonNode json) {
        JsonNode datastore = json.path("datastore");
        return new ClusterStatus(
                Instant.parse(json.path("time").asString("")),
                json.path("reportedBy").asString(""),
                Health.valueOf(json.path("health").asString("").toUpperCase(Locale.ROOT)),
                problemList(json.path("problemDetails")),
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
                json.path("site").asString(""),
                virtualIps(json.path("virtualIps")),
                problemList(json.path("advice")),
                problemList(json.path("acknowledged")),
                json.propertyStream()
                        .filter(field -> !OWN_FIELDS.contains(field.getKey()))
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }

    private static List<ClusterStatus.VirtualIp> virtualIps(JsonNode list) {
        return list.valueStream()
                .map(json ->
                        new ClusterStatus.VirtualIp(json.path("address").asString(""), strings(json.path("holders"))))
                .toList();
    }

    public static List<HealthProblem> problemList(JsonNode list) {
        return list.valueStream().map(StatusJson::problem).toList();
    }

    /** A severity of a later release counts as a warning. */
    static Severity severity(JsonNode json) {
        return switch (json.asString("")) {
            case "critical" -> Severity.CRITICAL;
            case "advice" -> Severity.ADVICE;
            default -> Severity.WARNING;
        };
    }

    public static HealthProblem problem(JsonNode json) {
        return new HealthProblem(
                json.path("kind").asString(""),
                json.path("object").asString(""),
                severity(json.path("severity")),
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
                json.path("tasks").isArray() ? tasks(json.path("tasks")) : null);
    }

    static List<Task> tasks(JsonNode list) {
        return list.valueStream()
                .map(task -> new Task(
                        task.path("name").asString(""),
                        task.path("state").asString(""),
                        task.path("message").asString("")))
                .toList();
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

    static List<String> strings(JsonNode list) {
        return list.valueStream().map(value -> value.asString("")).toList();
    }

    public static @Nullable String string(JsonNode json) {
        return json.isString() ? json.asString() : null;
    }

    public static @Nullable Instant time(JsonNode json) {
        return json.isString() ? Instant.parse(json.asString()) : null;
    }
}
