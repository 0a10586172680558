package io.kvorum.crictl.command.base;

import io.kvorum.cri.runtime.CpuUsage;
import io.kvorum.crictl.session.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Option;

/** The shared flags of the stats commands. CPU usage is computed from two samples. */
public final class StatsFlags {
    private static final Duration BETWEEN = Duration.ofMillis(500);
    private static final String CLEAR = "\u001b[2J\u001b[H";

    @Option(names = "--label", description = "Filter by key=value label")
    private List<String> labels = new ArrayList<>();

    @Option(
            names = {"-o", "--output"},
            description = "Output format, One of: json|yaml|table (default: table)")
    private String output = "";

    @Option(
            names = {"-s", "--seconds"},
            description = "Sample duration for CPU usage in seconds (default: 1)")
    private int seconds = 1;

    @Option(
            names = {"-w", "--watch"},
            description = "Watch pod resources")
    private boolean watch;

    /** Takes one usage sample of all selected objects. */
    public interface Look {
        void take() throws InterruptedException;
    }

    public void repeat(Session session, Look look) throws InterruptedException {
        look.take();
        while (watch) {
            Thread.sleep(BETWEEN);
            session.out().print(CLEAR);
            look.take();
            session.out().flush();
        }
    }

    public Map<String, String> labels() {
        return Subcommand.labels(labels);
    }

    public String output() {
        return output;
    }

    public void pause() throws InterruptedException {
        Thread.sleep(Duration.ofSeconds(seconds));
    }

    /** Formats the CPU usage between two samples as a percentage of one core. */
    public static String percent(CpuUsage before, CpuUsage after) {
        long nanoseconds = after.getTimestamp() - before.getTimestamp();
        long used = after.getUsageCoreNanoSeconds().getValue()
                - before.getUsageCoreNanoSeconds().getValue();
        double percent = nanoseconds <= 0 ? 0 : 100.0 * used / nanoseconds;
        return String.format(Locale.ROOT, "%.2f", percent);
    }
}
