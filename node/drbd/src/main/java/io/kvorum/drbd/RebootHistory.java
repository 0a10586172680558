package io.kvorum.drbd;

import io.kvorum.files.ChecksummedFile;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Limits the automatic reboots of a host across boots, because the other copy's host can provoke them. Stateless. */
record RebootHistory(Path file, InstantSource clock) {
    private static final int MAX_REBOOTS = 2;
    private static final Duration PERIOD = Duration.ofDays(1);

    boolean allowsReboot() {
        return recent().size() < MAX_REBOOTS;
    }

    /** @throws java.io.UncheckedIOException if the disk is full; the host must then not reboot */
    void record() {
        ChecksummedFile.write(
                file,
                Stream.concat(recent().stream(), Stream.of(clock.instant()))
                        .map(Instant::toString)
                        .collect(Collectors.joining("\n")));
    }

    /** A time in the future counts too, because the clock may start in the past at each boot. */
    private List<Instant> recent() {
        Instant oldest = clock.instant().minus(PERIOD);
        return ChecksummedFile.read(file).stream()
                .flatMap(String::lines)
                .map(Instant::parse)
                .filter(oldest::isBefore)
                .toList();
    }
}
