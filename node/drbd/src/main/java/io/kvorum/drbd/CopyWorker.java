package io.kvorum.drbd;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyReport;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.Transition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The task of one copy, from its creation to its deletion. A copy that no volume lists is stopped, but never deleted. Thread-safe. */
final class CopyWorker implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CopyWorker.class);
    private static final Duration ACTIVE_INTERVAL = Duration.ofMillis(500);
    private static final Duration SETTLED_INTERVAL = Duration.ofSeconds(10);
    private static final Duration DISK_INTERVAL = Duration.ofSeconds(5);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    private final DrbdHost host;
    private final CopyDirectory directory;
    private final RecordClient records;
    private final BackgroundTask task;
    private final HungDiskReporter disk;
    private final BackgroundTask diskTask;
    private final Stopwatch unreportedProgress = new Stopwatch();
    private final AtomicBoolean isOutdated = new AtomicBoolean(true);
    private volatile @Nullable LocalCopy copy;
    private volatile Optional<ReplicatedVolume> known = Optional.empty();
    private volatile boolean isOrphan;
    private boolean isSettled;

    CopyWorker(DrbdHost host, CopyDirectory directory) {
        this.host = host;
        this.directory = directory;
        this.records = new RecordClient(host.arbiter(), directory);
        this.task = BackgroundTask.named("volume-copy")
                .subject(directory.volume())
                .every(() -> isSettled ? SETTLED_INTERVAL : ACTIVE_INTERVAL)
                .backoff(Duration.ofMillis(200), Duration.ofSeconds(1))
                .expecting(IOException.class, UncheckedIOException.class, EnvironmentFailed.class)
                .onPlatformThread()
                .uninterruptible()
                .build(this::run);
        this.disk = new HungDiskReporter(host.arbiter(), directory, System::nanoTime, this::refresh);
        this.diskTask = BackgroundTask.named("volume-disk")
                .subject(directory.volume())
                .every(() -> DISK_INTERVAL)
                .backoff(Duration.ofSeconds(1), DISK_INTERVAL)
                .expecting(IOException.class, UncheckedIOException.class, EnvironmentFailed.class)
                .build(this::checkDisk);
    }

    void start() {
        task.start();
        diskTask.start();
    }

    /** The listing may be older than this worker's record, so it only makes the worker read its own. */
    void compareWith(Optional<ReplicatedVolume> listed) {
        if (!listed.equals(known)) {
            refresh();
        }
    }

    private void refresh() {
        isOutdated.set(true);
        task.wake();
    }

    void wakeIf(IntPredicate hasDeviceChanged) {
        LocalCopy current = copy;
        if (current != null && hasDeviceChanged.test(current.minor())) {
            task.wake();
        }
    }

    boolean isOrphan() {
        return isOrphan;
    }

    boolean isClosed() {
        return task.isClosed();
    }

    private void checkDisk() throws IOException {
        LocalCopy current = copy;
        if (current != null) {
            disk.observe(HungDisk.read(current.disks()));
        }
    }

    private void run() throws IOException {
        Optional<LocalCopy> local = records.volume().or(records::stored).map(this::local);
        try {
            if (local.isPresent()) {
                local.get().checkDevice();
            }
            // An owner with a hung disk must not exclude its peer, and stays frozen when the peer takes over.
            if (disk.isHung()) {
                isSettled = false;
                return;
            }
            if (isOutdated.getAndSet(false)) {
                records.refresh();
            }
            Optional<ReplicatedVolume> before = records.volume();
            isOrphan = before.isEmpty();
            isSettled = before.isPresent() ? reconcile(before.get()) : stopOrphan(local);
            known = records.volume();
            if (!known.equals(before)) {
                task.wake();
            }
        } catch (IOException e) {
            isOutdated.set(true);
            local.ifPresent(LocalCopy::arbiterFailed);
            throw e;
        }
    }

    private boolean reconcile(ReplicatedVolume volume) throws IOException {
        Optional<Copy> self = volume.record().copy(directory.id());
        if (self.isEmpty() || local(volume).isFinal(volume, self.get())) {
            retire(volume);
            return true;
        }
        LocalCopy.Outcome outcome = local(volume).reconcile(volume, self.get());
        CopyReport report = outcome.report();
        CopyReport sent = volume.report(directory.id());
        boolean isChanged =
                !sent.equals(new CopyReport(report.activity(), sent.percent(), report.problem(), report.results()));
        if (unreportedProgress.hasHeld(report.percent() != sent.percent(), PROGRESS_INTERVAL) || isChanged) {
            records.report(report);
            unreportedProgress.reset();
        }
        if (outcome.awaitsOtherCopy()) {
            isOutdated.set(true);
        }
        return outcome.isSettled();
    }

    private void retire(ReplicatedVolume volume) throws IOException {
        local(volume).stop();
        if (local(volume).storage().dispose(volume) && records.request(Transition.FORGET)) {
            LOG.atInfo().addKeyValue("volume", volume.name()).log("removed a copy of a replicated volume");
            cancel();
        }
    }

    private boolean stopOrphan(Optional<LocalCopy> local) throws IOException {
        boolean isStopped = local.isEmpty() || local.get().stopIfUnused();
        if (isStopped && Files.notExists(directory.path())) {
            cancel();
        }
        return isStopped;
    }

    private LocalCopy local(ReplicatedVolume volume) {
        LocalCopy current = copy;
        if (current == null) {
            var device = new DrbdDevice(
                    new HostPrograms(host.programs()), directory, volume.spec().storage());
            current = new LocalCopy(
                    host,
                    records,
                    new VolumeFileSystem(volume.name(), device),
                    new CopyStorage(host, directory, device, records),
                    task::wake);
            copy = current;
        }
        return current;
    }

    /** Removes the device, so that the peer continues without a timeout and the host can unmount its disks. Call it after {@link #close}. */
    void shutDown() {
        LocalCopy current = copy;
        try {
            if (current != null) {
                current.stopIfUnused();
            }
        } catch (IOException | EnvironmentFailed e) {
            LOG.atWarn()
                    .addKeyValue("volume", directory.volume())
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to stop a replicated volume");
        }
    }

    void cancel() {
        diskTask.cancel();
        task.cancel();
    }

    @Override
    public void close() {
        diskTask.close();
        task.close();
    }
}
