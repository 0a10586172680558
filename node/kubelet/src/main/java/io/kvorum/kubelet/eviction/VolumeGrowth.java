package io.kvorum.kubelet.eviction;

import io.kvorum.kubelet.eviction.Pressure.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the volume that is about to exhaust the bytes or the inodes of one file system. A volume is measured only near the threshold, and
 * again only after the free amount has fallen. Not thread-safe.
 */
final class VolumeGrowth {
    private static final long GIB = 1L << 30;
    private static final long RATE_NANOS = Duration.ofMillis(900).toNanos();

    /** The times that a stop and two measurements need. */
    private static final int STOP_SECONDS = 2;

    private static final int WATCH_SECONDS = 10;

    /** A volume is a cause if it has taken at least one part in this many of what the disk has lost. */
    private static final int SHARE = 10;

    /**
     * @param neededFree the free amount at which its writers can continue
     * @param timeLeft until the threshold would be crossed
     */
    record Cause(Path path, long used, long neededFree, Duration timeLeft) {}

    private record Sample(long used, long free, long nanos) {}

    private static final class History {
        @Nullable
        Sample previous;

        @Nullable
        Sample last;

        @Nullable
        Future<Long> running;

        long startFree;
        long startNanos;

        long used() {
            return last == null ? 0 : last.used();
        }

        /** Returns false also if the disk has lost much more since the samples than between them. */
        boolean isGrowing(long free) {
            return previous != null
                    && last != null
                    && SHARE * (last.used() - previous.used()) >= previous.free() - last.free()
                    && last.free() - free <= 4 * (previous.free() - last.free());
        }

        double growthPerSecond() {
            return previous == null || last == null
                    ? 0
                    : 1e9 * (last.used() - previous.used()) / (last.nanos() - previous.nanos());
        }
    }

    private final Function<Path, Future<Long>> meter;
    private final Map<Path, History> histories = new HashMap<>();
    private long rateFree;
    private long rateNanos;
    private long lossPerSecond;

    VolumeGrowth(Function<Path, Future<Long>> meter) {
        this.meter = meter;
    }

    /** Returns true while the caller should call {@link #step} more often. */
    boolean isUrgent() {
        return lossPerSecond > 0 && !histories.isEmpty();
    }

    /** @param allowed the amount that each volume may use */
    Optional<Cause> step(Level level, long threshold, Map<Path, Long> allowed, long nanos) {
        long free = level.available();
        followRate(free, nanos);
        long margin = Math.min(level.capacity() * 3 / 100, 2 * GIB);
        long increment = Math.clamp(level.capacity() / 500, 1, GIB / 4);
        if (free - WATCH_SECONDS * lossPerSecond > threshold + margin + 4 * increment) {
            histories.values().removeIf(history -> history.running == null || history.running.isDone());
            return Optional.empty();
        }
        histories.keySet().retainAll(allowed.keySet());
        allowed.keySet()
                .forEach(path ->
                        measure(path, histories.computeIfAbsent(path, _ -> new History()), free, increment, nanos));
        Function<Map.Entry<Path, History>, Long> excess =
                volume -> volume.getValue().used() - allowed.getOrDefault(volume.getKey(), 0L);
        Optional<Cause> cause = histories.entrySet().stream()
                .filter(volume -> volume.getValue().isGrowing(free))
                // A volume within its claim may continue for longer.
                .filter(volume -> free - STOP_SECONDS * volume.getValue().growthPerSecond()
                        < threshold + (excess.apply(volume) > 0 ? margin : margin / 6))
                .max(Comparator.comparing(excess))
                .map(volume -> new Cause(
                        volume.getKey(),
                        volume.getValue().used(),
                        Math.max(free, threshold + margin) + margin,
                        Duration.ofSeconds(Math.max(0, free - threshold) / Math.max(1, lossPerSecond))));
        if (cause.isPresent()) { // Another stop needs new evidence.
            histories.clear();
        }
        return cause;
    }

    /** Returns the volume that exceeds its claim most, with its usage, if the disk would be above the threshold without that excess. */
    Optional<Map.Entry<Path, Long>> suspect(long free, long threshold, Map<Path, Long> allowed) {
        Function<Map.Entry<Path, Long>, Long> excess =
                volume -> volume.getValue() - allowed.getOrDefault(volume.getKey(), 0L);
        return histories.entrySet().stream()
                .filter(volume -> free < threshold && allowed.containsKey(volume.getKey()))
                .map(volume -> Map.entry(volume.getKey(), volume.getValue().used()))
                .max(Comparator.comparing(excess))
                .filter(volume -> excess.apply(volume) >= threshold - free);
    }

    private void followRate(long free, long nanos) {
        if (rateFree == 0 || nanos - rateNanos >= RATE_NANOS) {
            lossPerSecond = rateFree <= free ? 0 : (long) ((rateFree - free) * 1e9 / (nanos - rateNanos));
            rateFree = free;
            rateNanos = nanos;
        }
    }

    private void measure(Path path, History history, long free, long increment, long nanos) {
        Future<Long> running = history.running;
        if (running != null) {
            if (!running.isDone()) {
                return;
            }
            history.running = null;
            history.previous = history.last;
            history.last = new Sample(
                    running.state() == Future.State.SUCCESS ? running.resultNow() : history.used(),
                    history.startFree,
                    history.startNanos);
        }
        Sample last = history.last;
        if (last != null && free > last.free() + 4 * increment) { // The samples no longer describe the disk.
            history.previous = null;
            history.last = null;
        } else if (last == null || free <= last.free() - increment) {
            history.startFree = free;
            history.startNanos = nanos;
            history.running = meter.apply(path);
        }
    }
}
