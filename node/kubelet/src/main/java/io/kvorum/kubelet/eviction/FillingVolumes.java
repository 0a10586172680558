package io.kvorum.kubelet.eviction;

import io.kvorum.cri.CriException;
import io.kvorum.kubelet.config.EvictionSettings;
import io.kvorum.kubelet.eviction.Pressure.Level;
import io.kvorum.kubelet.volume.LocalClaim;
import io.kvorum.kubelet.volume.VolumeHolds;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.linux.DiskAmount;
import io.kvorum.model.linux.FileSystemUsage;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Threads;
import io.kvorum.nodestate.replaced.EntryUsage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Stops the pods of a local volume that is about to fill a file system of the node, and keeps them stopped. An eviction would free nothing,
 * because the data stays. It needs no API server. One owner starts and closes it; {@link #problems} is thread-safe.
 */
public final class FillingVolumes implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration URGENT_INTERVAL = Duration.ofMillis(200);
    private static final Duration IDLE_INTERVAL = Duration.ofSeconds(2);
    private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(5);

    /**
     * @param directories those whose file systems the node needs
     * @param erasable the kept data on a directory's file system, which counts as free
     */
    public record Disks(List<Path> directories, EvictionSettings settings, Function<Path, DiskAmount> erasable) {}

    private record Resource(long device, boolean isInodes) {}

    private final Disks disks;
    private final Supplier<List<LocalClaim>> claims;
    private final VolumeHolds holds;
    private final PodStops stops;
    private final Map<Resource, VolumeGrowth> growths = new HashMap<>();
    /** The volumes that have filled a disk, but are not stopped because they no longer grow. */
    private final Map<Resource, String> suspects = new ConcurrentHashMap<>();

    private final BackgroundTask task = BackgroundTask.named("filling-volumes")
            .every(this::pause)
            .expecting(IOException.class, UncheckedIOException.class, CriException.class)
            .backoff(INTERVAL, INTERVAL)
            .build(this::step);

    private long repeatNanos = System.nanoTime();

    public FillingVolumes(Disks disks, Supplier<List<LocalClaim>> claims, VolumeHolds holds, PodStops stops) {
        this.disks = disks;
        this.claims = claims;
        this.holds = holds;
        this.stops = stops;
    }

    public void start() {
        task.start();
    }

    private Duration pause() {
        if (growths.isEmpty()) {
            return IDLE_INTERVAL;
        }
        return growths.values().stream().anyMatch(VolumeGrowth::isUrgent) ? URGENT_INTERVAL : INTERVAL;
    }

    private void step() throws IOException {
        holds.release(hold -> hasEnded(hold, Path.of(hold.path())));
        List<LocalClaim> written =
                claims.get().stream().filter(claim -> holds.of(claim).isEmpty()).toList();
        if (written.isEmpty()) {
            growths.clear();
            suspects.clear();
        } else {
            watch(written);
        }
        try {
            repeatStops();
        } finally {
            holds.save();
        }
    }

    /** A stop can fail or be interrupted, and a container can be starting at that moment. */
    private void repeatStops() {
        if (System.nanoTime() - repeatNanos >= 0) {
            claims.get().stream()
                    .filter(claim -> holds.of(claim).isPresent())
                    .forEach(claim -> stops.stopRunning(claim.pod(), Duration.ZERO));
            repeatNanos = System.nanoTime() + REPEAT_INTERVAL.toNanos();
        }
    }

    private boolean hasEnded(VolumeHolds.Hold hold, Path volume) {
        return Files.notExists(volume)
                || FileSystemUsage.of(volume)
                        .filter(disk -> level(volume, disk, hold.isOfInodes()).available() >= hold.neededFree())
                        .isPresent();
    }

    private void watch(List<LocalClaim> written) throws IOException {
        Set<Long> devices = new HashSet<>();
        for (Path directory : disks.directories()) {
            Optional<FileSystemUsage> disk = FileSystemUsage.of(directory);
            if (disk.isEmpty()) {
                continue;
            }
            long device = EntryUsage.device(directory);
            if (devices.add(device)) {
                List<LocalClaim> onDisk = written.stream()
                        .filter(claim -> claim.device() == device)
                        .toList();
                watch(new Resource(device, false), directory, disk.get(), onDisk);
                watch(new Resource(device, true), directory, disk.get(), onDisk);
            }
        }
    }

    private void watch(Resource resource, Path directory, FileSystemUsage disk, List<LocalClaim> written) {
        boolean isInodes = resource.isInodes();
        DiskAmount thresholds = disks.settings().diskThreshold(disk);
        long threshold = isInodes ? thresholds.inodes() : thresholds.bytes();
        if (threshold == 0) { // The administrator has turned eviction off, or the file system counts no inodes.
            return;
        }
        Map<Path, Long> allowed = written.stream()
                .collect(Collectors.toMap(
                        LocalClaim::path,
                        claim -> isInodes
                                ? (long) ((double) claim.sizeBytes() / disk.totalBytes() * disk.totalInodes())
                                : claim.sizeBytes(),
                        Math::max));
        VolumeGrowth growth =
                growths.computeIfAbsent(resource, _ -> new VolumeGrowth(volume -> measure(volume, isInodes)));
        Level level = level(directory, disk, isInodes);
        growth.step(level, threshold, allowed, System.nanoTime())
                .ifPresent(cause -> stop(cause, isInodes, writersOf(cause.path(), written)));
        growth.suspect(level.available(), threshold, allowed)
                .map(volume -> describe(writersOf(volume.getKey(), written).getFirst(), volume.getValue(), isInodes))
                .ifPresentOrElse(text -> suspects.put(resource, text), () -> suspects.remove(resource));
    }

    private static List<LocalClaim> writersOf(Path volume, List<LocalClaim> written) {
        return written.stream().filter(claim -> claim.path().equals(volume)).toList();
    }

    private static String describe(LocalClaim claim, long used, boolean isInodes) {
        return isInodes
                ? "claim %s was using up the disk's inodes, with %d files".formatted(claim.name(), used)
                : "claim %s was filling the disk, with %d MiB in a volume of %d MiB"
                        .formatted(claim.name(), used >> 20, claim.sizeBytes() >> 20);
    }

    private Level level(Path directory, FileSystemUsage disk, boolean isInodes) {
        FileSystemUsage usage = disk.without(disks.erasable().apply(directory));
        return isInodes
                ? new Level(usage.freeInodes(), usage.totalInodes())
                : new Level(usage.freeBytes(), usage.totalBytes());
    }

    /** Each volume has its own thread, so that one with many files does not delay the verdict on another. */
    private static Future<Long> measure(Path volume, boolean isInodes) {
        var result = new FutureTask<>(() -> isInodes ? EntryUsage.inodes(volume) : EntryUsage.bytes(volume));
        Threads.start("volume-usage", result);
        return result;
    }

    private void stop(VolumeGrowth.Cause cause, boolean isInodes, List<LocalClaim> writers) {
        LocalClaim claim = writers.getFirst();
        String text = describe(claim, cause.used(), isInodes);
        holds.add(new VolumeHolds.Hold(
                cause.path().toString(),
                writers.stream().map(LocalClaim::writer).distinct().toList(),
                claim.sizeBytes(),
                isInodes,
                cause.neededFree(),
                text));
        for (LocalClaim writer : writers) {
            Duration grace = stops.stop(writer.pod(), cause.timeLeft().dividedBy(2), "VolumeFillsDisk", text);
            repeatNanos = System.nanoTime() + grace.plus(INTERVAL).toNanos();
        }
    }

    public List<NodeProblem> problems() {
        List<String> causes = claims.get().stream()
                .flatMap(claim -> holds.of(claim).stream())
                .map(VolumeHolds.Hold::cause)
                .distinct()
                .limit(3)
                .toList();
        return causes.isEmpty()
                ? suspects.values().stream()
                        .limit(1)
                        .map(text -> new NodeProblem(ProblemKind.VOLUME_FILLS_DISK, text))
                        .toList()
                : List.of(new NodeProblem(
                        ProblemKind.VOLUME_FILLS_DISK, "pods are stopped, because " + String.join(", and ", causes)));
    }

    @Override
    public void close() {
        task.cancel();
    }
}
