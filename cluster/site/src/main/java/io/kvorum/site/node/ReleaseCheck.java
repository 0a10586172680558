package io.kvorum.site.node;

import io.kvorum.model.release.ReleaseWindow;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The result of a binary's {@code check-config}, which precedes every change of a release. Immutable.
 *
 * @param findings its lines, each of which begins with a result and a subject
 * @param failure the reason why the check did not finish; empty if it did
 */
public record ReleaseCheck(List<String> findings, String failure) {
    /** The first command unpacks the release, while the old one serves. */
    private static final Duration LIMIT = Duration.ofMinutes(20);

    private static final Pattern CRASH = Pattern.compile("(?m)^\tat |check-config: ");

    /** @param dataDirectory the service's {@code K3S_DATA_DIR}; empty for that of this process */
    public static ReleaseCheck run(Path binary, Path unit, String dataDirectory) {
        return run(binary, unit, dataDirectory, LIMIT);
    }

    static ReleaseCheck run(Path binary, Path unit, String dataDirectory, Duration limit) {
        Map<String, String> variables = dataDirectory.isEmpty() ? Map.of() : Map.of("K3S_DATA_DIR", dataDirectory);
        try {
            ReleaseCheck check =
                    of(Command.of(limit, "env", "-u", "NOTIFY_SOCKET", "nice", binary.toString(), "check-config")
                            .withEnvironment(Map.of("KVORUM_SERVICE_FILE", unit.toString()))
                            .withEnvironment(variables)
                            .run());
            String version = check.failure.isEmpty() ? versionOf(binary, variables) : "";
            return ReleaseWindow.PREVIOUS.isNewerThan(version)
                    ? new ReleaseCheck(
                            List.of("error release %s is too old; install %s or later"
                                    .formatted(version, ReleaseWindow.PREVIOUS_VERSION)),
                            "")
                    : check;
        } catch (CommandFailed e) {
            return new ReleaseCheck(List.of(), "check-config " + e.reason());
        }
    }

    /** Returns empty if the binary prints no version. */
    public static String versionOf(Path binary, Map<String, String> variables) {
        Command command = Command.of(LIMIT, "timeout", "120", binary.toString(), "--version");
        return Stream.of(command.withEnvironment(variables).run().output().split("\\s+"))
                .filter(word -> word.matches("v\\d.*"))
                .findFirst()
                .orElse("");
    }

    /** A complete check exits with 0, or with 1 after a finding that explains it. */
    private static ReleaseCheck of(Command.Outcome outcome) {
        var check =
                new ReleaseCheck(outcome.output().replaceAll(" +", " ").lines().toList(), "");
        boolean isComplete = outcome.succeeded()
                ? check.has("ok|warning|error|blocked")
                : outcome.exitCode() == 1
                        && check.has("missing|error|blocked")
                        && !CRASH.matcher(outcome.errors()).find();
        String errors = String.join(" ", outcome.errors().lines().limit(3).toList());
        return isComplete
                ? check
                : new ReleaseCheck(
                        List.of(),
                        "check-config exited with status %d and no result. %s"
                                .formatted(outcome.exitCode(), errors)
                                .strip());
    }

    /** @param start a pattern for the first words of a finding */
    public boolean has(String start) {
        return findings.stream().anyMatch(line -> line.matches("(" + start + ") .*"));
    }

    /** Returns the reason why the binary must not replace that of a running node. A missing prerequisite of pods is none. */
    public Optional<String> objection() {
        return failure.isEmpty()
                ? findings.stream()
                        .filter(line -> line.matches("(error|blocked) .*"))
                        .findFirst()
                        .map(line -> "the release rejects the configuration: " + line)
                : Optional.of("the release does not run: " + failure);
    }

    /** Returns true if the binary itself is at fault, and not the disk, the load or the configuration. */
    boolean hasCrashed() {
        return failure.startsWith("check-config exited") && !failure.contains("could not be unpacked");
    }

    public ReleaseCheck without(String pattern) {
        return new ReleaseCheck(
                findings.stream().filter(line -> !line.matches(pattern)).toList(), failure);
    }

    public ReleaseCheck replacing(Path file, Path shown) {
        return new ReleaseCheck(
                findings.stream()
                        .map(line -> line.replace(file.toString(), shown.toString()))
                        .toList(),
                failure);
    }
}
