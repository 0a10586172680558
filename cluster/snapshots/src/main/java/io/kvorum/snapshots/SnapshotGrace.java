package io.kvorum.snapshots;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.nodestate.NodeRecord;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.snapshot.catalogue.NamedSnapshot;
import io.kvorum.snapshot.catalogue.Retention;
import io.kvorum.snapshot.catalogue.SnapshotName;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * Holds the automatic snapshots that a changed setting displaces for a grace period, on disk and in S3.
 *
 * <p>Under a constant rule, each new snapshot displaces one. Several at once show a lower count, wherever it was set, so a lost record
 * only restarts the period. Later snapshots expire as usual, and the number of files does not grow. Thread-safe.
 */
final class SnapshotGrace {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotGrace.class);
    private static final Duration PERIOD = Duration.ofHours(ReplacedData.HOURS);

    /** Limits what a wrong clock, or a host that was off, takes from the period. */
    private static final Duration MAX_STEP = Duration.ofDays(1);

    /**
     * The snapshots with one prefix in one place. Times are in epoch seconds.
     *
     * @param scheduleSince the snapshots before this time are from another schedule
     * @param countedAt when the held snapshots were last aged; 0 if there are none
     * @param heldSeconds the time for which each snapshot has been held
     */
    record Series(String schedule, long scheduleSince, long countedAt, SortedMap<String, Long> heldSeconds) {}

    private final NodeRecord file;
    private final String schedule;

    SnapshotGrace(Path serverDirectory, String schedule) {
        this.file = NodeRecord.inServer(serverDirectory, NodeFile.SNAPSHOT_GRACE);
        this.schedule = schedule;
    }

    /** @param now the time of the snapshot that was just saved or uploaded */
    Retention.Expiry at(Instant now) {
        return (place, rule, expired) -> select(place + " " + rule.prefix(), rule, expired, now.getEpochSecond());
    }

    private synchronized Map<SnapshotName, Grounds> select(
            String key, Retention rule, List<? extends NamedSnapshot> expired, long now) {
        SortedMap<String, Series> all = read();
        Series before = all.getOrDefault(key, new Series(schedule, 0, 0, new TreeMap<>()));
        long scheduleSince = before.schedule().equals(schedule) ? before.scheduleSince() : now;
        long step = Math.clamp(now - before.countedAt(), 0, MAX_STEP.toSeconds());
        long newlyExpired = expired.stream()
                .filter(each -> !before.heldSeconds().containsKey(each.name().text()))
                .count();
        SortedMap<String, Long> held = new TreeMap<>();
        Map<SnapshotName, Grounds> due = new HashMap<>();
        for (NamedSnapshot each : expired) {
            Long seconds = before.heldSeconds().get(each.name().text());
            if (seconds != null) {
                // It stays in the record until it is gone, so that a failed deletion does not restart the period.
                held.put(each.name().text(), seconds + step);
                if (seconds + step >= PERIOD.toSeconds()) {
                    due.put(each.name(), new Grounds.GracePeriod(Duration.ofSeconds(seconds + step)));
                }
            } else if (newlyExpired > 1 || each.createdAt().getEpochSecond() < scheduleSince) {
                held.put(each.name().text(), 0L);
                LOG.atInfo()
                        .addKeyValue("snapshot", each.name())
                        .log("a snapshot exceeds a changed retention or schedule; it is kept for seven more days");
            } else {
                due.put(each.name(), rule.grounds());
            }
        }
        all.put(key, new Series(schedule, scheduleSince, held.isEmpty() ? 0 : now, held));
        file.update(JsonMapper.shared().writeValueAsString(all));
        return due;
    }

    private SortedMap<String, Series> read() {
        try {
            return JsonMapper.shared()
                    .readValue(file.read().orElse("{}"), new TypeReference<SortedMap<String, Series>>() {});
        } catch (JacksonException _) {
            return new TreeMap<>();
        }
    }
}
