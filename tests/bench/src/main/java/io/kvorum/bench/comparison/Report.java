package io.kvorum.bench.comparison;

import io.kvorum.bench.load.Keys;
import io.kvorum.bench.load.Scenario;
import io.kvorum.bench.measure.BenchmarkEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The results as Markdown. Stateless. */
public final class Report {
    private static final double MEGABYTE = 1 << 20;

    private Report() {}

    public static String markdown(Results results, BenchmarkEnvironment surroundings, Settings settings) {
        List<String> lines = new ArrayList<>(List.of("# Three Kvorum members versus three etcd members", ""));
        lines.addAll(surroundings.lines());
        lines.addAll(howItWasMeasured(settings));
        lines.addAll(load(results));
        lines.addAll(List.of("", "## Memory, idling, fail-over", "", "| | Kvorum | etcd |", "|---|---|---|"));
        lines.addAll(whole(results));
        lines.addAll(errors(results));
        return String.join("\n", lines) + "\n";
    }

    /** The comparison with the performance targets, which is printed but is not part of the results page. */
    public static String targets(Results results) {
        return String.join("\n", bars(PerformanceTarget.all(results)));
    }

    static List<String> bars(List<PerformanceTarget> bars) {
        List<String> lines = new ArrayList<>(List.of("", "## Targets", "", "| target | result | |", "|---|---|---|"));
        for (PerformanceTarget bar : bars) {
            lines.add("| %s | %s | %s |".formatted(bar.promise(), bar.found(), bar.isMet() ? "met" : "**missed**"));
        }
        return lines;
    }

    static List<String> load(Results results) {
        List<String> lines = new ArrayList<>(List.of("", "## Load", ""));
        lines.add(
                "Kvorum / etcd, medians of the rounds. Each ratio is that of the two medians, so it can differ from the"
                        + " median of the ratios.");
        lines.add("CPU and bytes are those of all three members together.");
        lines.add("");
        lines.add("| load, clients | per second | ratio | p50 ms | p99 ms | CPU s per 10,000 | ratio | of it compilers"
                + " | bytes to disk per operation | load's own CPU s per 10,000 | errors |");
        lines.add("|---|---|---|---|---|---|---|---|---|---|---|");
        results.cells().forEach(cell -> lines.add(row(results, cell)));
        return lines;
    }

    private static List<String> howItWasMeasured(Settings settings) {
        return List.of(
                "",
                "Both clusters and the load generator run on one host on loopback, with default settings. One "
                        + "cluster is loaded at a time while",
                "the other one is stopped (SIGSTOP); each cell is measured on one and then on the other, the order changes from"
                        + " round to round.",
                "Before, on both: %d s of everything at 64 clients with each member leading in turn, then loads of %d s until they are"
                                .formatted(
                                        settings.turn().toSeconds(),
                                        settings.stretch().toSeconds())
                        + " served at a steady pace and compilers rest; before each cell %d ms unmeasured. The cell of the first %d s is before all that."
                                .formatted(
                                        settings.lead().toMillis(),
                                        settings.cold().toSeconds()),
                "%d rounds of %d ms per cell; values of %d bytes, puts over %d keys; at most 8 connections; a history is dropped by compaction"
                        .formatted(settings.rounds(), settings.length().toMillis(), Keys.VALUE_BYTES, Keys.SPACE),
                "after each round. Fail-over: kill -9 of the leader to the first acknowledged write of a client that tries all"
                        + " members, %d times each.".formatted(settings.failOvers()));
    }

    private static String row(Results results, Scenario cell) {
        Measurements ours = results.ours().figures(cell);
        Measurements theirs = results.theirs().figures(cell);
        return Stream.of(
                        cell.title(),
                        pair(ours, theirs, Measurements::perSecond, "%.0f"),
                        ratio(ours.perSecond(), theirs.perSecond()),
                        pair(ours, theirs, Measurements::p50Millis, "%.2f"),
                        pair(ours, theirs, Measurements::p99Millis, "%.1f"),
                        pair(ours, theirs, Measurements::cpuSeconds, "%.2f"),
                        ratio(ours.cpuSeconds(), theirs.cpuSeconds()),
                        pair(ours, theirs, Measurements::compilerSeconds, "%.2f"),
                        pair(ours, theirs, Measurements::writtenBytes, "%.0f"),
                        pair(ours, theirs, Measurements::loadCpuSeconds, "%.2f"),
                        pair(ours, theirs, Measurements::errors, "%.0f"))
                .reduce("|", (line, column) -> line + " " + column + " |");
    }

    private static String pair(
            Measurements ours, Measurements theirs, ToDoubleFunction<Measurements> figure, String format) {
        return String.format(
                Locale.ROOT, format + " / " + format, figure.applyAsDouble(ours), figure.applyAsDouble(theirs));
    }

    private static String ratio(double ours, double theirs) {
        return String.format(Locale.ROOT, "%.2f", ours / theirs);
    }

    private static List<String> whole(Results results) {
        List<String> lines = new ArrayList<>();
        Results.Side ours = results.ours();
        Results.Side theirs = results.theirs();
        lines.add(line(
                "resident memory of an idle fresh member, MB",
                "%.0f",
                ours.fresh().memberBytes() / MEGABYTE,
                theirs.fresh().memberBytes() / MEGABYTE));
        for (Scenario cell : results.cells()) {
            if (cell.kind().equals(Scenario.PUTS) && cell.clients() >= 64) {
                lines.add(line(
                        "resident memory of the leader at " + cell.title() + ", MB",
                        "%.0f",
                        ours.figures(cell).leaderBytes() / MEGABYTE,
                        theirs.figures(cell).leaderBytes() / MEGABYTE));
                lines.add(line(
                        "resident memory of a follower at " + cell.title() + ", MB",
                        "%.0f",
                        ours.figures(cell).followerBytes() / MEGABYTE,
                        theirs.figures(cell).followerBytes() / MEGABYTE));
            }
        }
        lines.add(line(
                "idle CPU of a warm follower, % of a core",
                "%.2f", ours.warm().followerPercent(), theirs.warm().followerPercent()));
        lines.add(line(
                "idle CPU of a warm leader, % of a core",
                "%.2f", ours.warm().leaderPercent(), theirs.warm().leaderPercent()));
        lines.add(line("fail-over, median ms", "%.0f", ours.failOverMedian(), theirs.failOverMedian()));
        lines.add(line("fail-over, worst ms", "%.0f", ours.failOverWorst(), theirs.failOverWorst()));
        return lines;
    }

    static String line(String what, String format, double ours, double theirs) {
        return String.format(
                Locale.ROOT, "| " + what.replace("%", "%%") + " | " + format + " | " + format + " |", ours, theirs);
    }

    static List<String> errors(Results results) {
        List<String> lines = new ArrayList<>();
        results.ours().errors().forEach(error -> lines.add("- Kvorum: " + error));
        results.theirs().errors().forEach(error -> lines.add("- etcd: " + error));
        if (!lines.isEmpty()) {
            lines.addAll(0, List.of("", "## Errors", ""));
        }
        return lines;
    }
}
