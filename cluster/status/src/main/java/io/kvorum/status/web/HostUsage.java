package io.kvorum.status.web;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** The host's CPU counters and memory use. The values are NaN if procfs is unreadable. */
record HostUsage(double totalTicks, double idleTicks, double memoryPercent) {
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    static HostUsage read(Path proc) {
        try {
            // user, nice, system, idle, iowait, irq, softirq and steal; the later columns are included in these
            double[] ticks = numbers(proc.resolve("stat"), 1, 8);
            // MemTotal, MemFree and MemAvailable
            double[] memory = numbers(proc.resolve("meminfo"), 3, 3);
            return new HostUsage(Arrays.stream(ticks).sum(), ticks[3] + ticks[4], 100 * (1 - memory[2] / memory[0]));
        } catch (IOException | UncheckedIOException e) {
            return new HostUsage(Double.NaN, Double.NaN, Double.NaN);
        }
    }

    double cpuPercentSince(HostUsage earlier) {
        return Math.min(100, 100 * (1 - (idleTicks - earlier.idleTicks) / (totalTicks - earlier.totalTicks)));
    }

    private static double[] numbers(Path file, int lines, int count) throws IOException {
        try (BufferedReader reader = Files.newBufferedReader(file)) {
            List<String> head = reader.lines().limit(lines).toList();
            double[] numbers = NUMBER.matcher(String.join(" ", head))
                    .results()
                    .limit(count)
                    .mapToDouble(match -> Double.parseDouble(match.group()))
                    .toArray();
            if (numbers.length < count) {
                throw new IOException(file + " has an unknown format");
            }
            return numbers;
        }
    }
}
