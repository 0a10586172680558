package io.kvorum.bench.comparison;

import io.kvorum.bench.load.Scenario;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** A Markdown table of the median and range of each figure over all runs. Stateless. */
final class RunRanges {
    private static final double MEGABYTE = 1 << 20;

    private RunRanges() {}

    static List<String> table(Results results) {
        int runs = results.ours().rounds(results.cells().getFirst()).size();
        List<String> lines = new ArrayList<>(List.of(
                "",
                "## Medians and ranges",
                "",
                "Median (lowest to highest) of %d runs. Each ratio is to etcd in the same run. Memory is the leader's resident set."
                        .formatted(runs),
                "",
                "| load, clients | throughput ratio | CPU ratio | p99 ms, Kvorum | p99 ms, etcd | MB, Kvorum | MB, etcd |",
                "|---|---|---|---|---|---|---|"));
        for (Scenario cell : results.cells()) {
            List<Measurements> ours = results.ours().rounds(cell);
            List<Measurements> theirs = results.theirs().rounds(cell);
            List<String> columns = List.of(
                    cell.title(),
                    ratios(ours, theirs, Measurements::perSecond),
                    ratios(ours, theirs, Measurements::cpuSeconds),
                    values(ours, "%.1f", Measurements::p99Millis),
                    values(theirs, "%.1f", Measurements::p99Millis),
                    values(ours, "%.0f", figures -> figures.leaderBytes() / MEGABYTE),
                    values(theirs, "%.0f", figures -> figures.leaderBytes() / MEGABYTE));
            lines.add("| " + String.join(" | ", columns) + " |");
        }
        return lines;
    }

    private static String ratios(
            List<Measurements> ours, List<Measurements> theirs, ToDoubleFunction<Measurements> figure) {
        return range(
                "%.2f",
                IntStream.range(0, ours.size())
                        .mapToDouble(run -> figure.applyAsDouble(ours.get(run)) / figure.applyAsDouble(theirs.get(run)))
                        .toArray());
    }

    private static String values(List<Measurements> runs, String format, ToDoubleFunction<Measurements> figure) {
        return range(format, runs.stream().mapToDouble(figure).toArray());
    }

    private static String range(String format, double[] values) {
        var statistics = Arrays.stream(values).summaryStatistics();
        return String.format(
                Locale.ROOT,
                format + " (" + format + " to " + format + ")",
                Measurements.median(values),
                statistics.getMin(),
                statistics.getMax());
    }
}
