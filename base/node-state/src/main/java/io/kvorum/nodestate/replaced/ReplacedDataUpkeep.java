package io.kvorum.nodestate.replaced;

import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.linux.DiskAmount;
import io.kvorum.model.linux.FileSystemUsage;
import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Erases the entries of {@link ReplacedData} when their time has ended or their disk needs the space, and reports on them. A process has
 * one. Local disks and network shares have separate tasks, so that an unresponsive share cannot cause disk pressure. Each runs only while it
 * has kept data. Thread-safe.
 */
public final class ReplacedDataUpkeep implements AutoCloseable {
    private static final int MAX_NAMES = 3;
    private static final int DEFAULT_PERCENT = 5;

    /** After this time without a step, the task hangs, and its data no longer counts as free space. */
    private static final long STALE_NANOS = Duration.ofMinutes(2).toNanos();

    private final ReplacedData store;
    private final List<Worker> workers;

    /** @param thresholds the amounts below which a file system is under pressure */
    public ReplacedDataUpkeep(ReplacedData store, Function<FileSystemUsage, DiskAmount> thresholds) {
        this(store, store::isOnShare, FileSystemUsage::of, thresholds);
    }

    ReplacedDataUpkeep(
            ReplacedData store,
            Predicate<Path> isOnShare,
            Function<Path, Optional<FileSystemUsage>> disks,
            Function<FileSystemUsage, DiskAmount> thresholds) {
        this.store = store;
        this.workers = List.of(
                new Worker("replaced-data", isOnShare.negate(), disks, thresholds),
                new Worker("replaced-shares", isOnShare, disks, thresholds));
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
        monitor.countAsFree(this::erasable);
        monitor.measure(NodeMonitor.Schedule.every(Duration.ofSeconds(10)), () -> {
            wake();
            return problems();
        });
    }

    /** Looks for new entries now. */
    public void wake() {
        workers.forEach(Worker::wake);
    }

    /** Returns the amount that gives way before the file system of this directory comes under pressure. Does not wait for the task. */
    public DiskAmount erasable(Path directory) {
        try {
            for (Worker worker : workers) {
                KeptDataMaintenance.Snapshot now = worker.maintenance.snapshot();
                if (!now.erasable().isEmpty() && System.nanoTime() - now.nanos() <= STALE_NANOS) {
                    DiskAmount amount = now.erasable().get(EntryUsage.device(directory));
                    if (amount != null) {
                        return amount;
                    }
                }
            }
            return DiskAmount.NONE;
        } catch (IOException _) {
            return DiskAmount.NONE;
        }
    }

    List<NodeProblem> problems() {
        List<NodeProblem> problems = new ArrayList<>();
        List<KeptEntry> entries = workers.stream()
                .flatMap(worker -> worker.maintenance.snapshot().entries().stream())
                .sorted(KeptEntry.OLDEST_FIRST)
                .toList();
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

    @Override
    public void close() {
        workers.forEach(worker -> worker.stop(true));
    }

    /** The task for some of the roots. */
    private final class Worker {
        private final String name;
        private final Predicate<Path> scope;
        private final KeptDataMaintenance maintenance;
        private volatile Duration pause = Duration.ZERO;
        private @Nullable BackgroundTask task;
        private boolean isClosed;

        Worker(
                String name,
                Predicate<Path> scope,
                Function<Path, Optional<FileSystemUsage>> disks,
                Function<FileSystemUsage, DiskAmount> thresholds) {
            this.name = name;
            this.scope = scope;
            this.maintenance = new KeptDataMaintenance(store, scope, disks, thresholds);
        }

        void wake() {
            if (store.mayHaveData(scope)) {
                startOrWake();
            }
        }

        private synchronized void startOrWake() {
            if (task != null) {
                task.wake();
            } else if (!isClosed) {
                task = BackgroundTask.named(name)
                        .every(() -> pause)
                        .deadline(Duration.ofHours(6))
                        .expecting(IOException.class, UncheckedIOException.class)
                        .onPlatformThread()
                        .start(this::step);
            }
        }

        private void step() throws IOException {
            pause = maintenance.step(System.nanoTime());
            if (maintenance.snapshot().entries().isEmpty() && !store.mayHaveData(scope)) {
                stop(false);
            }
        }

        synchronized void stop(boolean isFinal) {
            isClosed |= isFinal;
            if (task != null) {
                task.cancel();
                task = null;
            }
        }
    }
}
