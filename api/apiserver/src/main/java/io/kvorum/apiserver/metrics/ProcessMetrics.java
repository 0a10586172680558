package io.kvorum.apiserver.metrics;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The standard Prometheus {@code process_*} metrics, read at each scrape. A value that Linux does not provide is omitted. Stateless. */
public final class ProcessMetrics {
    private static final Path PROCESS = Path.of("/proc/self");

    private ProcessMetrics() {}

    public static void register(MetricFamilies families) {
        families.counter(
                "process_cpu_seconds_total",
                "CPU time that the server's process has used, in seconds.",
                List.of(),
                series -> info().totalCpuDuration().ifPresent(time -> series.call(time.toMillis() / 1e3)));
        families.gauge(
                "process_start_time_seconds",
                "Unix time at which the server's process started.",
                List.of(),
                series -> info().startInstant().ifPresent(time -> series.call(time.toEpochMilli() / 1e3)));
        families.gauge(
                "process_resident_memory_bytes",
                "Resident memory of the server's process, in bytes.",
                List.of(),
                series -> number("status", "VmRSS:").ifPresent(kibibytes -> series.call(kibibytes * 1024.0)));
        families.gauge(
                "process_virtual_memory_bytes",
                "Virtual memory of the server's process, in bytes.",
                List.of(),
                series -> number("status", "VmSize:").ifPresent(kibibytes -> series.call(kibibytes * 1024.0)));
        families.gauge(
                "process_open_fds",
                "File descriptors that the server's process has open.",
                List.of(),
                series -> openFiles().ifPresent(count -> series.call((double) count)));
        families.gauge(
                "process_max_fds",
                "Limit of open file descriptors of the server's process.",
                List.of(),
                series -> number("limits", "Max open files").ifPresent(limit -> series.call((double) limit)));
    }

    private static ProcessHandle.Info info() {
        return ProcessHandle.current().info();
    }

    /** Returns the number that follows the title at the start of a line. */
    private static OptionalLong number(String file, String title) {
        try {
            Matcher line = Pattern.compile("(?m)^" + title + "\\s+(\\d{1,18})\\b")
                    .matcher(Files.readString(PROCESS.resolve(file), StandardCharsets.ISO_8859_1));
            return line.find() ? OptionalLong.of(Long.parseLong(line.group(1))) : OptionalLong.empty();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }

    private static OptionalLong openFiles() {
        try (Stream<Path> files = Files.list(PROCESS.resolve("fd"))) {
            return OptionalLong.of(files.count());
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }
}
