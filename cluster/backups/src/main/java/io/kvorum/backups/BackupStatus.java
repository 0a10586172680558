package io.kvorum.backups;

import io.kvorum.model.health.HealthProblem;
import io.kvorum.status.StatusJson;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The backups in the cluster's status. The components are the fields of its JSON form, in which a missing time is null.
 *
 * @param unsaved the first claims and host paths of a kind that no backup saves
 */
public record BackupStatus(List<Target> targets, List<Volume> volumes, List<String> unsaved) {
    public static final String FIELD = "backups";

    /**
     * A configured target, with the times of its last backup and its last restore test.
     *
     * @param tokenMissing true if its backups are incomplete, because no copy of the token is known away from the site
     */
    public record Target(
            String name, @Nullable Instant saved, @Nullable Instant tested, boolean tokenMissing) {}

    /**
     * A local-path volume that has not opted out, with its newest backup in any target.
     *
     * @param noSecondCopy the reason why it has no copy on another device; null if it has one
     */
    public record Volume(
            String claim,
            String name,
            String node,
            @Nullable Instant time,
            @Nullable String consistency,
            @Nullable String noSecondCopy) {}

    /** The status and its problems. */
    record Report(BackupStatus status, List<HealthProblem> problems) {}

    /** Returns null if the status has no backups. */
    public static @Nullable BackupStatus read(JsonNode json) {
        return !json.isObject()
                ? null
                : new BackupStatus(
                        json.path("targets")
                                .valueStream()
                                .map(each -> new Target(
                                        each.path("name").asString(""),
                                        StatusJson.time(each.path("saved")),
                                        StatusJson.time(each.path("tested")),
                                        each.path("tokenMissing").asBoolean(false)))
                                .toList(),
                        json.path("volumes")
                                .valueStream()
                                .map(each -> new Volume(
                                        each.path("claim").asString(""),
                                        each.path("name").asString(""),
                                        each.path("node").asString(""),
                                        StatusJson.time(each.path("time")),
                                        StatusJson.string(each.path("consistency")),
                                        StatusJson.string(each.path("noSecondCopy"))))
                                .toList(),
                        json.path("unsaved")
                                .valueStream()
                                .map(JsonNode::asString)
                                .toList());
    }

    public List<String> claimsWithoutBackup() {
        return volumes.stream()
                .filter(each -> each.time() == null)
                .map(Volume::claim)
                .toList();
    }

    public long withoutSecondCopy() {
        return volumes.stream().filter(each -> each.noSecondCopy() != null).count() + unsaved.size();
    }

    public Optional<Instant> oldestVolumeBackup() {
        return volumes.stream().flatMap(each -> Stream.ofNullable(each.time())).min(Comparator.naturalOrder());
    }
}
