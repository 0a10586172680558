package io.kvorum.drbd;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** Detects a block device that has requests but completes none, from the kernel's counters and without I/O. Not thread-safe. */
final class HungDisk {
    /** Twice the timeout of SCSI and NVMe commands, so that a disk that recovers after a reset causes no failover. */
    static final Duration LIMIT = Duration.ofMinutes(1);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    /** A device's file {@code stat}. */
    record Counters(long completed, long inFlight) {
        static Counters parse(String text) {
            String[] fields = text.strip().split(" +", -1);
            // Reads, writes, discards and flushes; older kernels lack the last two.
            long completed = IntStream.of(0, 4, 11, 15)
                    .filter(index -> index < fields.length)
                    .mapToLong(index -> Long.parseLong(fields[index]))
                    .sum();
            return new Counters(completed, Long.parseLong(fields[8]));
        }
    }

    private record Stall(long completed, long sinceNanos) {}

    private final LongSupplier nanoTime;
    private Map<Path, Stall> stalls = Map.of();
    private long observedNanos;

    HungDisk(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Omits a device that has been removed. */
    static Map<Path, Counters> read(List<Path> devices) throws IOException {
        Map<Path, Counters> counters = new HashMap<>();
        for (Path device : devices) {
            try {
                Path directory =
                        Path.of("/sys/class/block").resolve(device.toRealPath().getFileName());
                counters.put(device, Counters.parse(Files.readString(directory.resolve("stat"))));
            } catch (NoSuchFileException _) {
                // It has no requests.
            }
        }
        return counters;
    }

    /** Returns true as soon as each device has been idle or has completed a request, and false after the timeout. */
    static boolean responds(List<Path> devices, Duration timeout) throws IOException {
        long startNanos = System.nanoTime();
        var disk = new HungDisk(System::nanoTime);
        disk.observe(read(devices));
        Map<Path, Stall> first = disk.stalls;
        while (disk.stalls.entrySet().stream().anyMatch(first.entrySet()::contains)) {
            if (System.nanoTime() - startNanos >= timeout.toNanos()) {
                return false;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            disk.observe(read(devices));
        }
        return true;
    }

    void observe(Map<Path, Counters> devices) {
        Map<Path, Stall> next = new HashMap<>();
        devices.forEach((device, counters) -> {
            Stall before = stalls.get(device);
            if (counters.inFlight() > 0) {
                next.put(
                        device,
                        before != null && before.completed() == counters.completed()
                                ? before
                                : new Stall(counters.completed(), nanoTime.getAsLong()));
            }
        });
        stalls = next;
        observedNanos = nanoTime.getAsLong();
    }

    boolean isHung() {
        return stalls.values().stream().anyMatch(stall -> observedNanos - stall.sinceNanos() >= LIMIT.toNanos());
    }
}
