package io.kvorum.status.doctor;

import io.kvorum.status.doctor.check.CheckResult;
import io.kvorum.status.doctor.check.Checks;
import io.kvorum.status.doctor.check.Finding;
import io.kvorum.status.doctor.facts.Facts;
import io.kvorum.status.doctor.facts.LocalNode;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The results of one run.
 *
 * @param role {@code server} or {@code agent}
 * @param configuration the origin of this node's flags
 */
public record DoctorReport(Instant time, String node, String role, String configuration, List<CheckResult> checks) {
    public static final int EXIT_FINDINGS = 3;
    public static final int EXIT_SKIPPED = 4;

    private static final int WIDTH = 100;
    private static final String INDENT = "    ";

    public DoctorReport {
        checks = List.copyOf(checks);
    }

    public static DoctorReport of(Instant time, Facts facts, List<String> addresses) {
        LocalNode local = facts.local();
        return new DoctorReport(
                time.truncatedTo(ChronoUnit.SECONDS),
                local.name(),
                local.server() == null ? "agent" : "server",
                local.service().source(),
                Checks.judge(facts, addresses));
    }

    public int exitCode() {
        if (count(CheckResult.Status.FAILED) > 0) {
            return EXIT_FINDINGS;
        }
        return count(CheckResult.Status.SKIPPED) > 0 ? EXIT_SKIPPED : 0;
    }

    public JsonNode json() {
        return JsonMapper.shared().valueToTree(this);
    }

    /** Formats the report for a terminal. Control characters in names and messages are replaced. */
    public String text() {
        List<String> lines = new ArrayList<>(
                List.of("Checked from %s %s, with the flags of %s.".formatted(role, node, configuration), ""));
        checks.forEach(check -> describe(check, lines));
        lines.add("");
        lines.add(totals());
        return lines.stream()
                .map(line -> line.replaceAll("[\\p{Cc}\\p{Cf}]", "?") + "\n")
                .collect(Collectors.joining());
    }

    /** Omits "0 failed" if a check could not run, because that check might have failed. */
    private String totals() {
        long skipped = count(CheckResult.Status.SKIPPED);
        String others = exitCode() == EXIT_SKIPPED
                ? "%d could not run".formatted(skipped)
                : "%d failed, %d skipped".formatted(count(CheckResult.Status.FAILED), skipped);
        return "%d passed, %s, %d not applicable"
                .formatted(count(CheckResult.Status.PASSED), others, count(CheckResult.Status.NOT_APPLICABLE));
    }

    private static void describe(CheckResult check, List<String> lines) {
        if (!check.summary().isEmpty()) {
            lines.add(row(check.status() == CheckResult.Status.PASSED ? "ok" : "n/a", check, check.summary()));
        }
        for (Finding finding : check.findings()) {
            lines.add(row(finding.severity().name(), check, finding.problem()));
            wrap(finding.explanation(), lines);
            lines.add(INDENT + "Run on " + finding.node() + ":");
            lines.add(INDENT + "  " + finding.command());
        }
        check.notes().forEach(note -> lines.add(row("note", check, note)));
        boolean hasNoServer =
                check.status() == CheckResult.Status.FAILED && check.findings().isEmpty();
        check.skipped().forEach(reason -> lines.add(row(hasNoServer ? "failed" : "skipped", check, reason)));
    }

    private static String row(String status, CheckResult check, String text) {
        return "%-8s %-13s %s".formatted(status, check.check(), text);
    }

    private static void wrap(String text, List<String> lines) {
        Pattern.compile("(\\S.{0," + WIDTH + "}|\\S+)(?: |$)")
                .matcher(text)
                .results()
                .forEach(line -> lines.add(INDENT + line.group(1)));
    }

    private long count(CheckResult.Status status) {
        return checks.stream().filter(check -> check.status() == status).count();
    }
}
