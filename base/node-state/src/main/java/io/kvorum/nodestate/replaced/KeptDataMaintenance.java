package io.kvorum.nodestate.replaced;

import io.kvorum.model.linux.DiskAmount;
import io.kvorum.model.linux.FileSystemUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** The steps of {@link ReplacedDataUpkeep}: it ages, measures and erases the entries. Other threads may read the snapshot. */
final class KeptDataMaintenance {
    private static final long LIST_NANOS = Duration.ofMinutes(1).toNanos();
    private static final long MEASURE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration MAX_PAUSE = Duration.ofSeconds(5);

    /** @param erasable by device, what would give way to pressure */
    record Snapshot(List<KeptEntry> entries, Map<Long, DiskAmount> erasable, long nanos) {
        static final Snapshot EMPTY = new Snapshot(List.of(), Map.of(), 0);
    }

    private final ReplacedData store;
    private final Predicate<Path> scope;
    private final Function<Path, Optional<FileSystemUsage>> disks;
    private final Function<FileSystemUsage, DiskAmount> thresholds;
    private final HourCounter counter;
    private final UpkeepFailures failures = new UpkeepFailures();
    private final Map<Long, SpaceReclaimer> reclaimers = new HashMap<>();

    /** The oldest first. It also holds the measurements that a full disk could not store. */
    private final Map<Path, KeptEntry> entries = new LinkedHashMap<>();

    /** The entries whose erasure has failed since the last listing. They do not count as free space, and others give way instead. */
    private final Set<Path> stuck = new HashSet<>();

    private Map<Path, FileTime> listed = Map.of();
    private Map<Long, List<Path>> erasable = Map.of();
    private long listedNanos;
    private volatile Snapshot snapshot = Snapshot.EMPTY;

    /** @param scope selects the roots that it maintains */
    KeptDataMaintenance(
            ReplacedData store,
            Predicate<Path> scope,
            Function<Path, Optional<FileSystemUsage>> disks,
            Function<FileSystemUsage, DiskAmount> thresholds) {
        this.store = store;
        this.scope = scope;
        this.disks = disks;
        this.thresholds = thresholds;
        this.counter = new HourCounter(store);
    }

    Snapshot snapshot() {
        return snapshot;
    }

    /** Returns the pause until the next step. */
    Duration step(long nowNanos) throws IOException {
        try {
            refresh(nowNanos);
            Duration pause = reclaim(nowNanos);
            boolean isMeasured = measureSome();
            publish(nowNanos);
            if (isMeasured && entries.size() > ErasureOrder.MAX_ENTRIES) {
                erase(
                        ErasureOrder.beyondLimit(entries.values().stream()
                                .filter(each -> !store.isHeld(each))
                                .toList()),
                        new Grounds.Retention("a node keeps at most %d entries".formatted(ErasureOrder.MAX_ENTRIES)));
            }
            return isMeasured ? pause : Duration.ZERO;
        } catch (IOException e) {
            // Data that cannot be read must not delay evictions.
            snapshot = new Snapshot(snapshot.entries(), Map.of(), nowNanos);
            listed = Map.of();
            throw e;
        }
    }

    /** Other components change the store without a notice, but each change shows in the time of a directory. */
    private void refresh(long nowNanos) throws IOException {
        Map<Path, FileTime> times = new HashMap<>();
        for (Path directory : store.directories(scope)) {
            times.put(directory, Files.getLastModifiedTime(directory));
        }
        if (!times.isEmpty() && times.equals(listed) && nowNanos - listedNanos < LIST_NANOS) {
            return;
        }
        listed = times;
        listedNanos = nowNanos;
        Map<Path, KeptEntry> known = Map.copyOf(entries);
        entries.clear();
        stuck.clear();
        for (KeptEntry entry : store.list(scope)) {
            KeptEntry before = known.getOrDefault(entry.path(), entry);
            entries.put(entry.path(), entry.isMeasured() ? entry : entry.withUsage(before.bytes(), before.inodes()));
        }
        List<KeptEntry> expired = counter.count(List.copyOf(entries.values()), nowNanos);
        erase(expired.stream().filter(entry -> !store.isHeld(entry)).toList(), HourCounter.grounds());
        counter.sweep(store.directories(scope), nowNanos);
        erasable = new TreeMap<>();
        for (KeptEntry entry : entries.values()) {
            if (!store.isHeld(entry) && KeptLogicalVolume.of(entry, store).isEmpty()) {
                erasable.computeIfAbsent(EntryUsage.device(entry.directory()), _ -> new ArrayList<>())
                        .add(entry.path());
            }
        }
        reclaimers.keySet().retainAll(erasable.keySet());
    }

    private Duration reclaim(long nowNanos) throws IOException {
        Duration pause = MAX_PAUSE;
        for (Map.Entry<Long, List<Path>> device : erasable.entrySet()) {
            Optional<FileSystemUsage> disk =
                    disks.apply(device.getValue().getFirst().resolveSibling("."));
            if (disk.isPresent()) {
                var reading = new SpaceReclaimer.Reading(disk.get(), thresholds.apply(disk.get()), nowNanos);
                erase(
                        reclaimers
                                .computeIfAbsent(device.getKey(), _ -> new SpaceReclaimer())
                                .select(reading, () -> measured(device.getValue())),
                        new Grounds.DiskPressure());
                pause = pause.compareTo(reading.pause()) < 0 ? pause : reading.pause();
            }
        }
        return pause;
    }

    private List<KeptEntry> measured(List<Path> paths) throws IOException {
        for (KeptEntry entry : known(paths)) {
            entries.put(entry.path(), EntryUsage.measured(entry));
        }
        return known(paths);
    }

    private List<KeptEntry> known(List<Path> paths) {
        return paths.stream()
                .filter(path -> !stuck.contains(path))
                .flatMap(path -> Optional.ofNullable(entries.get(path)).stream())
                .toList();
    }

    /** Returns true if all entries are measured. */
    private boolean measureSome() throws IOException {
        long start = System.nanoTime();
        for (Map.Entry<Path, KeptEntry> entry : entries.entrySet()) {
            if (System.nanoTime() - start > MEASURE_NANOS) {
                return false;
            }
            entry.setValue(EntryUsage.measured(entry.getValue()));
        }
        return true;
    }

    private void publish(long nowNanos) {
        Map<Long, DiskAmount> amounts = new HashMap<>();
        erasable.forEach((device, paths) -> amounts.put(
                device,
                new DiskAmount(
                        known(paths).stream().mapToLong(KeptEntry::bytes).sum(),
                        known(paths).stream().mapToLong(KeptEntry::inodes).sum())));
        snapshot = new Snapshot(List.copyOf(entries.values()), amounts, nowNanos);
    }

    private void erase(List<KeptEntry> selected, Grounds grounds) {
        for (KeptEntry entry : selected) {
            if (failures.attempt(entry.path(), () -> store.erase(entry, grounds))) {
                entries.remove(entry.path());
            } else {
                stuck.add(entry.path());
            }
        }
    }
}
