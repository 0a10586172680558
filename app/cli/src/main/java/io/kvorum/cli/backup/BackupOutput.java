package io.kvorum.cli.backup;

import io.kvorum.cli.options.OutputFormat;
import io.kvorum.restic.job.VolumeResult;
import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Prints results to standard output, and progress and problems to standard error. Each method for a result returns the exit code. */
record BackupOutput(OutputFormat format, PrintWriter out, PrintWriter err) {
    void progress(String step) {
        err.println(step);
        err.flush();
    }

    int backups(JsonNode result, boolean listsVolumes) {
        return print(result, () -> {
            table(
                    List.of("Name", "Target", "Created", "Volumes", "Size"),
                    result.path("backups").valueStream().map(BackupOutput::backupRow));
            if (listsVolumes && result.findValue("claim") != null) {
                out.println();
                table(
                        List.of("Claim", "Target", "Node", "Consistency", "Size"),
                        result.path("backups")
                                .valueStream()
                                .flatMap(backup -> backup.path("volumes")
                                        .valueStream()
                                        .map(volume -> List.of(
                                                text(volume, "claim"),
                                                text(backup, "target"),
                                                text(volume, "node"),
                                                or(text(volume, "consistency"), "not saved"),
                                                size(volume.path("bytes").asLong())))));
            }
            if (listsVolumes) {
                result.path("backups")
                        .valueStream()
                        .flatMap(backup -> backup.path("unsavedClaims").valueStream())
                        .map(JsonNode::asString)
                        .distinct()
                        .forEach(claim -> out.printf("Not saved, because of its kind of volume: %s%n", claim));
            }
        });
    }

    /** @param conclusion follows a table that is not empty */
    int deleted(JsonNode result, String conclusion) {
        return print(result, () -> {
            if (result.path("deleted").isEmpty()) {
                out.println("No kept data was found.");
            } else {
                table(
                        List.of("Name", "Claim", "Kind", "Node", "Since", "Left", "Size"),
                        result.path("deleted")
                                .valueStream()
                                .map(entry -> List.of(
                                        text(entry, "name"),
                                        text(entry, "claim"),
                                        text(entry, "kind"),
                                        text(entry, "node"),
                                        text(entry, "time"),
                                        entry.has("hoursLeft") ? text(entry, "hoursLeft") + " h" : "-",
                                        size(entry.path("bytes").asLong()))));
                result.path("deleted")
                        .valueStream()
                        .filter(entry -> !entry.has("hoursLeft"))
                        .forEach(entry -> out.printf(
                                "%s on %s stays until you delete it.%n", text(entry, "path"), text(entry, "node")));
                conclusion.lines().forEach(out::println);
            }
            result.path("notes").forEach(note -> out.println(note.asString()));
        });
    }

    int done(JsonNode result, String sentence) {
        return print(result, () -> {
            if (result.path("problems").isEmpty()) {
                out.println(sentence);
            }
        });
    }

    int sentences(JsonNode result, String predicate) {
        return sentences(result, _ -> predicate);
    }

    int pruned(JsonNode result, boolean isDryRun) {
        return sentences(
                result,
                backup -> (isDryRun ? "would be " : "was ")
                        + (backup.path("hidden").asBoolean(false) ? "hidden for 14 days" : "deleted"));
    }

    private int sentences(JsonNode result, Function<JsonNode, String> predicate) {
        return print(
                result,
                () -> result.path("backups")
                        .forEach(backup -> out.printf(
                                "Backup %s in %s %s.%n",
                                text(backup, "name"), text(backup, "target"), predicate.apply(backup))));
    }

    int restores(JsonNode result, String conclusion) {
        return print(result, () -> {
            table(
                    List.of("Claim", "Backup", "Saved", "Consistency", "Size", "Node", "Existing data"),
                    result.path("restores").valueStream().map(BackupOutput::restoreRow));
            out.println(conclusion);
            if (result.findValuesAsString("action").contains(VolumeResult.REPLACED)) {
                out.println("The replaced data is kept for 7 days; see k3s backup list --deleted.");
            }
        });
    }

    private static List<String> backupRow(JsonNode backup) {
        JsonNode volumes = backup.path("volumes");
        long saved = volumes.valueStream()
                .filter(volume -> text(volume, "error").isEmpty())
                .count();
        return List.of(
                text(backup, "name"),
                text(backup, "target"),
                text(backup, "time"),
                volumes.isEmpty() ? "cluster data only" : saved + " of " + volumes.size(),
                volumes.isEmpty()
                        ? "-"
                        : size(volumes.valueStream()
                                .mapToLong(volume -> volume.path("bytes").asLong())
                                .sum()));
    }

    private static List<String> restoreRow(JsonNode restore) {
        boolean isEmpty = text(restore, "consistency").isEmpty();
        return List.of(
                text(restore, "claim"),
                isEmpty ? "none (opted out)" : text(restore, "backup"),
                isEmpty ? "-" : text(restore, "time"),
                or(text(restore, "consistency"), "-"),
                size(restore.path("bytes").asLong()),
                or(text(restore, "node"), text(restore, "previousNode") + ", or another"),
                or(text(restore, "action"), text(restore, "existingData")));
    }

    private int print(JsonNode result, Runnable asTable) {
        if (format == OutputFormat.TABLE) {
            asTable.run();
        } else {
            out.println(format.text(result));
        }
        out.flush();
        result.path("warnings").forEach(warning -> progress("warning: " + warning.asString()));
        result.path("problems").forEach(problem -> progress("error: " + problem.asString()));
        return result.path("problems").isEmpty() ? 0 : 1;
    }

    private void table(List<String> header, Stream<List<String>> body) {
        List<List<String>> rows = Stream.concat(Stream.of(header), body).toList();
        String layout = IntStream.range(0, header.size())
                .mapToObj(column -> "%-"
                        + rows.stream()
                                .mapToInt(row -> row.get(column).length())
                                .max()
                                .orElseThrow() + "s")
                .collect(Collectors.joining("  "));
        rows.forEach(row -> out.println(layout.formatted(row.toArray()).stripTrailing()));
    }

    private static String size(long bytes) {
        return bytes < 10 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
    }

    private static String text(JsonNode json, String field) {
        return json.path(field).asString("");
    }

    private static String or(String text, String fallback) {
        return text.isEmpty() ? fallback : text;
    }
}
