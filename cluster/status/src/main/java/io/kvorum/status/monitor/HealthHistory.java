package io.kvorum.status.monitor;

import io.kvorum.files.ChecksummedFile;
import io.kvorum.model.health.HealthProblem;
import io.kvorum.status.ClusterStatus;
import io.kvorum.status.StatusJson;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The changes of the cluster's health that this server has seen in the last day. One thread records them; any thread may read them. */
public final class HealthHistory {
    private static final Duration RETENTION = Duration.ofDays(1);
    /** The oldest change is dropped beyond this number. */
    private static final int MAX_CHANGES = 100;

    private static final int MAX_PROBLEMS = 3;

    private final Path file;
    private volatile List<Change> changes;
    private List<Change> saved;
    /** The health and the IDs of the problems; null before the first status of this process. */
    private @Nullable Set<String> last;

    /**
     * One change. The components are the fields of its JSON form, in the file and on the status page.
     *
     * @param first true for the first status after this server started, before which the health is unknown
     * @param problems the first of the problems from then on
     */
    public record Change(Instant time, String health, boolean first, List<HealthProblem> problems) {}

    /** Starts empty if the file is missing or damaged. */
    public HealthHistory(Path file) {
        this.file = file;
        this.changes = read(file);
        this.saved = changes;
    }

    private static List<Change> read(Path file) {
        try {
            return JsonMapper.shared()
                    .readTree(ChecksummedFile.read(file).orElse("[]"))
                    .valueStream()
                    .map(HealthHistory::change)
                    .toList();
        } catch (JacksonException | DateTimeException _) {
            return List.of();
        }
    }

    private static Change change(JsonNode json) {
        return new Change(
                Instant.parse(json.path("time").asString("")),
                json.path("health").asString(""),
                json.path("first").asBoolean(false),
                StatusJson.problemList(json.path("problems")));
    }

    /** Returns true if the status differs from the previous one. */
    boolean record(ClusterStatus status) {
        String health = status.health().name().toLowerCase(Locale.ROOT);
        Set<String> current = Stream.concat(
                        Stream.of(health), status.problemDetails().stream().map(HealthProblem::id))
                .collect(Collectors.toSet());
        if (current.equals(last)) {
            return false;
        }
        List<HealthProblem> problems =
                status.problemDetails().stream().limit(MAX_PROBLEMS).toList();
        changes = Stream.concat(
                        Stream.of(new Change(status.time(), health, last == null, problems)),
                        changes(status.time()).stream())
                .limit(MAX_CHANGES)
                .toList();
        last = current;
        return true;
    }

    /** Writes the file if it is outdated. */
    void save() {
        List<Change> current = changes;
        if (!current.equals(saved)) {
            ChecksummedFile.write(file, StatusJson.tree(current).toString());
            saved = current;
        }
    }

    /** Returns the changes, newest first. */
    public List<Change> changes(Instant now) {
        return changes.stream()
                .filter(change -> Duration.between(change.time(), now).abs().compareTo(RETENTION) <= 0)
                .toList();
    }
}
