package io.kvorum.nodestate.replaced;

import io.kvorum.files.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Ages kept data in hours of operation, so that neither a wrong clock nor a host that was off shortens its time. An entry advances after
 * this process has seen it unchanged for an hour, so the nodes that mount one shared file system do not add up their hours. Not
 * thread-safe.
 */
final class HourCounter {
    private static final long HOUR_NANOS = Duration.ofHours(1).toNanos();

    /** Longer than any copy into the store takes. */
    private static final long STRAY_NANOS = 12 * HOUR_NANOS;

    /**
     * @param stored the entry's hours on the disk
     * @param counted more than that while the disk takes no writes
     */
    private record Sighting(int stored, int counted, long sinceNanos) {}

    private final ReplacedData store;
    private final UpkeepFailures failures = new UpkeepFailures();
    private Map<Path, Sighting> sightings = Map.of();
    private Map<Path, Long> straySinceNanos = Map.of();

    HourCounter(ReplacedData store) {
        this.store = store;
    }

    /** Advances the entries whose hour is over, and returns those whose time has ended. */
    List<KeptEntry> count(List<KeptEntry> entries, long nowNanos) {
        Map<Path, Sighting> next = new HashMap<>();
        for (KeptEntry entry : entries) {
            Sighting last = sightings.get(entry.path());
            if (last == null || last.stored() != entry.hours()) {
                last = new Sighting(entry.hours(), entry.hours(), nowNanos);
            } else if (nowNanos - last.sinceNanos() >= HOUR_NANOS) {
                int hours = last.counted() + 1;
                last = new Sighting(
                        EntryFiles.tryWrite(entry.withHours(hours)) ? hours : last.stored(), hours, nowNanos);
            }
            next.put(entry.path(), last);
        }
        sightings = next;
        return entries.stream()
                .filter(entry ->
                        next.getOrDefault(entry.path(), new Sighting(0, 0, 0)).counted() >= ReplacedData.HOURS)
                .toList();
    }

    /** Completes interrupted erasures, and deletes abandoned copies and holds, and empty directories. */
    void sweep(List<Path> directories, long nowNanos) throws IOException {
        Map<Path, Long> next = new HashMap<>();
        for (Path directory : directories) {
            for (Path stray : EntryFiles.strays(directory)) {
                long since = straySinceNanos.getOrDefault(stray, nowNanos);
                boolean isDue = nowNanos - since >= STRAY_NANOS
                        || String.valueOf(stray.getFileName()).startsWith(ReplacedData.ERASING);
                if (!isDue || !failures.attempt(stray, () -> Directories.delete(stray))) {
                    next.put(stray, since);
                }
            }
            failures.attempt(directory, () -> store.removeIfEmpty(directory));
        }
        straySinceNanos = next;
    }

    static Grounds grounds() {
        return new Grounds.GracePeriod(Duration.ofHours(ReplacedData.HOURS));
    }
}
