package io.kvorum.kubelet.eviction;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.kubelet.eviction.Pressure.Level;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** All amounts are in MiB, on a disk of 8,000. */
class VolumeGrowthTest {
    private static final long CAPACITY = 8000;
    private static final long THRESHOLD = 400;
    private static final Path RECORDER = Path.of("recorder");
    private static final Path DATABASE = Path.of("database");
    private static final Path OTHER = Path.of("no volume");

    private final Map<Path, Long> used = new HashMap<>(Map.of(DATABASE, 3000L));
    private final Map<Path, Long> allowed = new HashMap<>(Map.of(RECORDER, 100L, DATABASE, 100L));
    private int measurements;
    private long nanos;

    private final VolumeGrowth growth = new VolumeGrowth(path -> {
        measurements++;
        return CompletableFuture.completedFuture(used.getOrDefault(path, 0L));
    });

    private long free() {
        return CAPACITY - used.values().stream().mapToLong(Long::longValue).sum();
    }

    private Optional<Path> write(Path path, long perStep) {
        used.merge(path, perStep, Long::sum);
        nanos += 200_000_000;
        return growth.step(new Level(free(), CAPACITY), THRESHOLD, allowed, nanos)
                .map(VolumeGrowth.Cause::path);
    }

    private Optional<Path> fill(Path path, long perStep) {
        Optional<Path> stopped = Optional.empty();
        while (stopped.isEmpty() && free() > 0) {
            stopped = write(path, perStep);
        }
        return stopped;
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 10, 100})
    void theGrowingVolumeIsStoppedAboveTheThresholdAlthoughAnotherIsLarger(long perStep) {
        used.put(DATABASE, 5000L);

        assertThat(fill(RECORDER, perStep)).contains(RECORDER);
        assertThat(free()).isBetween(THRESHOLD, 2000L);
    }

    @Test
    void aVolumeThatTookAllSpaceAtOnceIsNamed() {
        write(RECORDER, 1);
        assertThat(growth.suspect(free(), THRESHOLD, allowed)).isEmpty();

        write(RECORDER, free());
        write(RECORDER, 0);

        assertThat(growth.suspect(free(), THRESHOLD, allowed)).contains(Map.entry(RECORDER, 5000L));
    }

    @Test
    void noVolumeIsStoppedForOtherFiles() {
        assertThat(fill(OTHER, 10)).isEmpty();
    }

    @Test
    void aSlowlyGrowingVolumeIsNotStoppedForABurstOfOtherFiles() {
        allowed.put(DATABASE, CAPACITY);
        while (free() > 620) {
            assertThat(write(DATABASE, 1)).isEmpty();
        }

        assertThat(fill(OTHER, 30)).isEmpty();
    }

    @Test
    void aVolumeWithinItsClaimGetsMoreOfTheDisk() {
        fill(RECORDER, 1);
        long freeAtFirstStop = free();
        allowed.put(DATABASE, CAPACITY);

        assertThat(fill(DATABASE, 1)).contains(DATABASE);
        assertThat(free()).isBetween(THRESHOLD, freeAtFirstStop - 150);
    }

    @Test
    void volumesAreMeasuredOnlyNearTheThresholdAndWhileTheDiskFills() {
        for (int step = 0; step < 1000; step++) {
            write(RECORDER, 1);
        }
        assertThat(measurements).isZero();

        write(OTHER, free() - THRESHOLD);
        for (int step = 0; step < 1000; step++) {
            write(OTHER, 0);
        }
        assertThat(measurements).isEqualTo(allowed.size());
    }
}
