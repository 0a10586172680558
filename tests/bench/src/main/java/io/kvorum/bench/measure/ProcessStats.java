package io.kvorum.bench.measure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Reads the statistics of one process from {@code /proc}. Thread-safe. */
public record ProcessStats(Path directory) {
    /** The kernel always reports times to user space in hundredths of a second. */
    private static final double TICKS_A_SECOND = 100;

    public static ProcessStats own() {
        return new ProcessStats(Path.of("/proc/self"));
    }

    /** Returns the user and system CPU time of all threads. */
    public double cpuSeconds() {
        return cpuSeconds(read("stat"));
    }

    /** User and system time of a JVM's JIT compiler threads. */
    public double compilerSeconds() {
        try (Stream<Path> threads = Files.list(directory.resolve("task"))) {
            return threads.map(thread -> readIfThere(thread.resolve("stat")))
                    .filter(stat -> stat.contains("(C1 Compiler") || stat.contains("(C2 Compiler"))
                    .mapToDouble(ProcessStats::cpuSeconds)
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException("a measured process is gone: " + directory, e);
        }
    }

    /** Empty if the thread has exited. */
    private static String readIfThere(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return "";
        }
    }

    private static double cpuSeconds(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return (Long.parseLong(fields[11]) + Long.parseLong(fields[12])) / TICKS_A_SECOND;
    }

    public long residentBytes() {
        return valueOf(read("status"), "VmRSS:") * 1024;
    }

    /** Bytes written to disk, including those still in the page cache. */
    public long writtenBytes() {
        return valueOf(read("io"), "write_bytes:");
    }

    private static long valueOf(String text, String name) {
        return text.lines()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(name.length()).strip().split(" ")[0])
                .mapToLong(Long::parseLong)
                .findFirst()
                .orElse(0);
    }

    private String read(String name) {
        try {
            return Files.readString(directory.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException("a measured process is gone: " + directory, e);
        }
    }
}
