package io.kvorum.bench;

import java.util.ArrayList;
import java.util.List;

/** What a cluster does from its first second on, as Markdown. Stateless; any thread. */
final class FreshReport {
    private FreshReport() {}

    static String markdown(Results results, Surroundings surroundings) {
        List<String> lines = new ArrayList<>(List.of("# Three members beside three of etcd, after a start", ""));
        lines.addAll(surroundings.lines());
        lines.addAll(List.of(
                "",
                "Both clusters run on this machine on loopback, with default settings, one after the other, and so does the"
                        + " load. Each is started with",
                "empty directories and loaded from then on without a warm-up or a pause: the lines of the table follow one another."
                        + " Then it is left alone for 10 s,",
                "and for another 10 s its CPU time is read. Values of %d bytes, puts over %d keys; at most 8 connections."
                        .formatted(Keys.VALUE_BYTES, Keys.SPACE)));
        lines.addAll(RunRanges.table(results));
        lines.addAll(Report.bars(FreshStart.bars(results)));
        lines.addAll(Report.load(results));
        lines.addAll(List.of("", "## Idle after the last run", "", "| | Kvorum | etcd |", "|---|---|---|"));
        Idle ours = results.ours().warm();
        Idle theirs = results.theirs().warm();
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
