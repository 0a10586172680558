package io.kvorum.bench.comparison;

import io.kvorum.bench.load.Keys;
import io.kvorum.bench.measure.BenchmarkEnvironment;
import java.util.ArrayList;
import java.util.List;

/** The cold start results as Markdown. Stateless. */
public final class ColdStartReport {
    private ColdStartReport() {}

    /** The comparison with the performance targets, which is printed but is not part of the results page. */
    public static String targets(Results results) {
        return String.join("\n", Report.bars(ColdStart.bars(results)));
    }

    public static String markdown(Results results, BenchmarkEnvironment surroundings) {
        List<String> lines =
                new ArrayList<>(List.of("# Three Kvorum members versus three etcd members, after a cold start", ""));
        lines.addAll(surroundings.lines());
        lines.addAll(List.of(
                "",
                "Both clusters and the load generator run on one host on loopback, with default settings, one "
                        + "cluster after the other. Each starts with",
                "empty data directories and is loaded without a warm-up or a pause, in the order of the table. "
                        + "Then it is idle for 10 s,",
                ("and its CPU time is measured for another 10 s. Values of %d bytes, puts over %d keys; at most 8 "
                                + "connections.")
                        .formatted(Keys.VALUE_BYTES, Keys.SPACE),
                "",
                "The members are datastore-only test processes, so their memory is not that of a server. Their puts use a"
                        + " path of the etcd API that",
                "Kubernetes writes do not take; [kubernetes.md](kubernetes.md) has those."));
        lines.addAll(RunRanges.table(results));
        lines.addAll(Report.load(results));
        lines.addAll(List.of("", "## Idle after the last run", "", "| | Kvorum | etcd |", "|---|---|---|"));
        IdleUsage ours = results.ours().warm();
        IdleUsage theirs = results.theirs().warm();
        lines.add(Report.line(
                "CPU of a follower, % of a core", "%.2f", ours.followerPercent(), theirs.followerPercent()));
        lines.add(Report.line("CPU of the leader, % of a core", "%.2f", ours.leaderPercent(), theirs.leaderPercent()));
        lines.add(Report.line(
                "resident memory of the largest member, MB",
                "%.0f",
                ours.memberBytes() / (1 << 20),
                theirs.memberBytes() / (1 << 20)));
        lines.addAll(Report.errors(results));
        return String.join("\n", lines) + "\n";
    }
}
