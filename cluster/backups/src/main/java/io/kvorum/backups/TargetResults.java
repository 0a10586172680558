package io.kvorum.backups;

import io.kvorum.backups.storage.BackupTarget;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/**
 * The result of a command on several targets. If the command has succeeded on the configured targets, they alone determine the result, so
 * scripts see only the targets that they know. The default target's part is then reported as progress. Not thread-safe.
 */
final class TargetResults {
    private final BackupSettings settings;
    private final String name;
    private final Consumer<String> progress;
    private final List<ObjectNode> backups = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    private boolean hasConfigured;
    private boolean listsAll;

    /** @param name of the backup that the command has asked for; empty if there is none */
    TargetResults(BackupSettings settings, String name, Consumer<String> progress) {
        this.name = name;
        this.settings = settings;
        this.progress = progress;
    }

    /** Makes the result name the default target's backups in any case, as a preview of deletions must. */
    TargetResults listingAll() {
        listsAll = true;
        return this;
    }

    /** The default target must come last. */
    void add(BackupTarget target, BackupOperations.Outcome outcome) {
        if (settings.isDefault(target)
                && hasConfigured
                && problems.isEmpty()
                && (name.isEmpty() || !backups.isEmpty())) {
            if (listsAll) {
                list(target, outcome);
            } else if (!outcome.backups().isEmpty()) {
                progress.accept("note: the default target is not shown; select it with --backup-target " + target);
            }
            outcome.problems().stream()
                    .filter(problem -> !problem.equals(BackupOperations.NO_BACKUP))
                    .forEach(problem -> progress.accept("warning: %s: %s".formatted(target, problem)));
            return;
        }
        hasConfigured = true;
        list(target, outcome);
        outcome.problems().forEach(problem -> problems.add(target + ": " + problem));
    }

    private void list(BackupTarget target, BackupOperations.Outcome outcome) {
        outcome.backups()
                .forEach(backup -> backups.add(
                        backup.describe(target).put("hidden", outcome.hidden().contains(backup))));
    }

    ObjectNode toJson() {
        return BackupEndpoint.result(
                "backups",
                backups,
                backups.isEmpty() && !name.isEmpty()
                        ? Stream.concat(problems.stream(), Stream.of("there is no backup named " + name))
                                .toList()
                        : problems);
    }
}
