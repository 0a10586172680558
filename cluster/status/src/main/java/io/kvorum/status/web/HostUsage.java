package io.kvorum.status.web;

import io.kvorum.model.linux.ProcFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.NoSuchElementException;
import java.util.regex.Pattern;

/** The host's CPU counters and memory use. The values are NaN if procfs is unreadable. */
record HostUsage(double totalTicks, double idleTicks, double memoryPercent) {
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final int CPU_COLUMNS = 8;

    static HostUsage read(Path proc) {
        try {
            double[] ticks = ticks(proc.resolve("stat"));
            ProcFile meminfo = new ProcFile(proc.resolve("meminfo"));
            double available = meminfo.bytes("MemAvailable").orElseThrow();
            double total = meminfo.bytes("MemTotal").orElseThrow();
            return new HostUsage(Arrays.stream(ticks).sum(), ticks[3] + ticks[4], 100 * (1 - available / total));
        } catch (IOException | NoSuchElementException e) {
            return new HostUsage(Double.NaN, Double.NaN, Double.NaN);
        }
    }

    double cpuPercentSince(HostUsage earlier) {
        return Math.min(100, 100 * (1 - (idleTicks - earlier.idleTicks) / (totalTicks - earlier.totalTicks)));
    }

    /** Returns user, nice, system, idle, iowait, irq, softirq and steal; the later columns are included in these. */
    private static double[] ticks(Path stat) throws IOException {
        try (BufferedReader reader = Files.newBufferedReader(stat)) {
            double[] ticks = NUMBER.matcher(String.valueOf(reader.readLine()))
                    .results()
                    .limit(CPU_COLUMNS)
                    .mapToDouble(match -> Double.parseDouble(match.group()))
                    .toArray();
            if (ticks.length < CPU_COLUMNS) {
                throw new IOException(stat + " has an unknown format");
            }
            return ticks;
        }
    }
}
