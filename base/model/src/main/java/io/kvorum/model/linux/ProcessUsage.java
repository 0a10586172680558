package io.kvorum.model.linux;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the values of the {@code process_*} metrics of this process. A value is empty if the system does not provide it. Stateless. */
public final class ProcessUsage {
    private static final Path PROCESS = Path.of("/proc/self");
    private static final ProcFile STATUS = new ProcFile(PROCESS.resolve("status"));

    private ProcessUsage() {}

    public static Optional<Double> cpuSeconds() {
        return ProcessHandle.current().info().totalCpuDuration().map(time -> time.toMillis() / 1e3);
    }

    public static Optional<Double> startTimeSeconds() {
        return ProcessHandle.current().info().startInstant().map(time -> time.toEpochMilli() / 1e3);
    }

    public static Optional<Double> residentBytes() {
        return STATUS.bytes("VmRSS").map(Long::doubleValue);
    }

    public static Optional<Double> virtualBytes() {
        return STATUS.bytes("VmSize").map(Long::doubleValue);
    }

    public static Optional<Double> maxOpenFiles() {
        return new ProcFile(PROCESS.resolve("limits")).number("Max open files").map(Long::doubleValue);
    }

    public static Optional<Double> openFiles() {
        try (Stream<Path> files = Files.list(PROCESS.resolve("fd"))) {
            return Optional.of((double) files.count());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
