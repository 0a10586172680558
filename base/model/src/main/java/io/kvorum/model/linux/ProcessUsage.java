package io.kvorum.model.linux;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the values of the {@code process_*} metrics of this process. A value is empty if the system does not provide it. Stateless. */
public final class ProcessUsage {
    private static final Path PROCESS = Path.of("/proc/self");

    private ProcessUsage() {}

    public static Optional<Double> cpuSeconds() {
        return ProcessHandle.current().info().totalCpuDuration().map(time -> time.toMillis() / 1e3);
    }

    public static Optional<Double> startTimeSeconds() {
        return ProcessHandle.current().info().startInstant().map(time -> time.toEpochMilli() / 1e3);
    }

    public static Optional<Double> residentBytes() {
        return number("status", "VmRSS:").map(kibibytes -> kibibytes * 1024);
    }

    public static Optional<Double> virtualBytes() {
        return number("status", "VmSize:").map(kibibytes -> kibibytes * 1024);
    }

    public static Optional<Double> maxOpenFiles() {
        return number("limits", "Max open files");
    }

    public static Optional<Double> openFiles() {
        try (Stream<Path> files = Files.list(PROCESS.resolve("fd"))) {
            return Optional.of((double) files.count());
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Returns the number that follows the title at the start of a line. */
    private static Optional<Double> number(String file, String title) {
        try {
            Matcher line = Pattern.compile("(?m)^" + title + "\\s+(\\d{1,18})\\b")
                    .matcher(Files.readString(PROCESS.resolve(file), StandardCharsets.ISO_8859_1));
            return line.find() ? Optional.of(Double.valueOf(line.group(1))) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
