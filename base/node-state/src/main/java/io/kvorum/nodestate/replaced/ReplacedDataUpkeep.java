package io.kvorum.nodestate.replaced;

import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.linux.FileSystemUsage;
import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Erases the entries of {@link ReplacedData} when their time has ended or their disk needs the space, and reports on them. A process has
 * one. It runs a task only while something is kept. Thread-safe.
 */
public final class ReplacedDataUpkeep implements AutoCloseable {
    private static final int MAX_NAMES = 3;
    private static final int DEFAULT_PERCENT = 5;

    /** After this time without a step, the task hangs, and its data no longer counts as free space. */
    private static final long STALE_NANOS = Duration.ofMinutes(2).toNanos();

    private final ReplacedData store;
    private final KeptDataMaintenance maintenance;
    private volatile Duration pause = Duration.ZERO;
    private @Nullable BackgroundTask task;
    private boolean isClosed;

    /** @param thresholds the amounts below which a file system is under pressure */
    public ReplacedDataUpkeep(ReplacedData store, Function<FileSystemUsage, DiskAmount> thresholds) {
        this.store = store;
        this.maintenance = new KeptDataMaintenance(store, FileSystemUsage::of, thresholds);
    }

    /** Uses the kubelet's default thresholds. */
    public static ReplacedDataUpkeep withoutKubelet(Path dataDirectory, InstantSource clock) {
        return new ReplacedDataUpkeep(
                new ReplacedData(dataDirectory, clock), disk -> DiskAmount.percentOf(disk, DEFAULT_PERCENT));
    }

    public ReplacedData store() {
        return store;
    }

    public void addTo(NodeMonitor monitor) {
        monitor.measure(NodeMonitor.Schedule.every(Duration.ofSeconds(10)), () -> {
            wake();
            return problems();
        });
    }

    /** Looks for new entries now. */
    public void wake() {
        if (store.mayHaveData()) {
            startOrWake();
        }
    }

    private synchronized void startOrWake() {
        if (task != null) {
            task.wake();
        } else if (!isClosed) {
            task = BackgroundTask.named("replaced-data")
                    .every(() -> pause)
                    .deadline(Duration.ofHours(6))
                    .expecting(IOException.class, UncheckedIOException.class)
                    .onPlatformThread()
                    .start(this::step);
        }
    }

    private void step() throws IOException {
        pause = maintenance.step(System.nanoTime());
        if (maintenance.snapshot().entries().isEmpty() && !store.mayHaveData()) {
            stop(false);
        }
    }

    /** Returns the amount that gives way before the file system of this directory comes under pressure. Does not wait for the task. */
    public DiskAmount erasable(Path directory) {
        KeptDataMaintenance.Snapshot now = maintenance.snapshot();
        if (now.erasable().isEmpty() || System.nanoTime() - now.nanos() > STALE_NANOS) {
            return DiskAmount.NONE;
        }
        try {
            return now.erasable().getOrDefault(EntryUsage.device(directory), DiskAmount.NONE);
        } catch (IOException _) {
            return DiskAmount.NONE;
        }
    }

    List<NodeProblem> problems() {
        List<NodeProblem> problems = new ArrayList<>();
        List<KeptEntry> entries = maintenance.snapshot().entries();
        if (!entries.isEmpty()) {
            problems.add(new NodeProblem(
                            ProblemKind.DELETED_DATA_KEPT,
                            "%d MiB of deleted or replaced data are kept for up to seven days: %s"
                                    .formatted(
                                            Math.ceilDiv(
                                                    entries.stream()
                                                            .mapToLong(KeptEntry::bytes)
                                                            .sum(),
                                                    1 << 20),
                                            names(entries.reversed().stream()
                                                    .map(entry -> entry.origin().subject())
                                                    .distinct()
                                                    .toList())))
                    .withClaims(entries.reversed().stream()
                            .map(KeptEntry::origin)
                            .filter(Origin::isDeletedVolume)
                            .map(Origin::subject)
                            .distinct()
                            .toList()));
        }
        List<String> erased = new EarlyErasures(store).subjects();
        if (!erased.isEmpty()) {
            problems.add(new NodeProblem(
                    ProblemKind.DELETED_DATA_ERASED,
                    "deleted or replaced data was erased before its seven days were over, because the node needed the space: "
                            + names(erased)));
        }
        return problems;
    }

    private static String names(List<String> subjects) {
        return String.join(", ", subjects.stream().limit(MAX_NAMES).toList())
                + (subjects.size() > MAX_NAMES ? " and more" : "");
    }

    private synchronized void stop(boolean isFinal) {
        isClosed |= isFinal;
        if (task != null) {
            task.cancel();
            task = null;
        }
    }

    @Override
    public void close() {
        stop(true);
    }
}
