package io.kvorum.backups;

import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupPruner;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.repository.BackupVerifier;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.state.TargetState;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Location;
import io.kvorum.restic.BackupFailed;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operations on one target, which record their results. Except for {@link #list}, the caller holds the backup lock. */
record BackupOperations(BackupContext context, BackupTarget target, Consumer<String> progress) {
    private static final Logger LOG = LoggerFactory.getLogger(BackupOperations.class);

    /** The backups that an operation has saved, found, verified or deleted, and its problems. */
    record Outcome(List<BackupManifest> backups, List<String> problems) {}

    private interface Step {
        void run(BackupCatalogue catalogue, Outcome outcome) throws IOException, InterruptedException;
    }

    Outcome list(String name) throws InterruptedException {
        return attempt((catalogue, outcome) -> {
            outcome.backups()
                    .addAll(
                            name.isEmpty()
                                    ? catalogue.backups().reversed()
                                    : catalogue.named(name).stream().toList());
            outcome.problems().addAll(catalogue.problems());
        });
    }

    Outcome save(String name, long slot) throws InterruptedException {
        Outcome result = attempt((catalogue, outcome) -> {
            var run = new BackupRun(context, catalogue, progress);
            BackupManifest saved = run.save(name, slot);
            outcome.backups().add(saved);
            outcome.problems().addAll(run.problems());
            context.state(target)
                    .update(state ->
                            afterSave(state, catalogue, saved, run.problems().isEmpty()));
            outcome.problems()
                    .addAll(pruner(catalogue)
                            .delete(expired(catalogue, context.settings().retention()), saved.cluster(), false));
        });
        context.state(target).update(state -> state.attempted(context.server().now(), result.problems()));
        if (result.problems().isEmpty()) {
            LOG.atInfo()
                    .addKeyValue("name", name)
                    .addKeyValue("subject", target)
                    .log("backup saved");
        } else {
            LOG.atError()
                    .addKeyValue("subject", target)
                    .addKeyValue("reason", result.problems().getFirst())
                    .log("a backup failed or is incomplete");
        }
        return result;
    }

    private TargetState afterSave(
            TargetState state, BackupCatalogue catalogue, BackupManifest saved, boolean isComplete) {
        Map<String, TargetState.Copy> copies = new TreeMap<>();
        List<BackupManifest> backups = catalogue.backupsOf(saved.cluster());
        for (SavedVolume volume : saved.volumes()) {
            BackupRetention.newestWith(backups, volume.name(), SavedVolume::hasGoodData)
                    .flatMap(backup -> backup.volume(volume.name()))
                    .ifPresent(good -> copies.put(
                            good.name(),
                            new TargetState.Copy(good.time(), good.result().consistency())));
        }
        // An on-demand backup satisfies the schedule too.
        long slot = context.settings()
                .schedule()
                .map(times -> BackupSchedule.slot(times, saved.time()))
                .filter(_ -> isComplete)
                .orElse(state.slot());
        return state.saved(saved.time(), copies)
                .withSlot(slot)
                .withMark(catalogue.keys().mark());
    }

    /** Makes the current token open the target. */
    Outcome replaceToken() throws InterruptedException {
        return attempt((catalogue, _) -> {
            for (Location location : catalogue.target().writable()) {
                catalogue.repository(location).prepare(context.setup());
            }
            context.state(target)
                    .update(state -> state.withMark(catalogue.keys().mark()));
            LOG.atInfo().addKeyValue("subject", target).log("the new token opens the backups");
        });
    }

    /** Verifies the named backup, or else the newest, which counts as the restore test. */
    Outcome verify(String name) throws InterruptedException {
        List<String> damaged = new ArrayList<>();
        Outcome result = attempt((catalogue, outcome) -> {
            Optional<BackupManifest> backup = name.isEmpty()
                    ? catalogue.backupsOf(context.server().clusterId()).stream().findFirst()
                    : catalogue.named(name);
            if (backup.isPresent()) {
                BackupVerifier.Report report = new BackupVerifier(catalogue, progress).verify(backup.get());
                outcome.backups().add(backup.get());
                outcome.problems().addAll(report.problems());
                damaged.addAll(report.damaged());
            } else if (name.isEmpty()) {
                outcome.problems().addAll(catalogue.problems());
                outcome.problems().add("there is no backup of this cluster");
            }
        });
        if (name.isEmpty() || !damaged.isEmpty()) {
            context.state(target).update(state -> state.tested(context.server().now(), result.problems(), damaged));
        }
        return result;
    }

    /** Deletes the named backup, or else those beyond the retention. */
    Outcome prune(String name, int retention, boolean isDryRun) throws InterruptedException {
        return attempt((catalogue, outcome) -> {
            outcome.backups()
                    .addAll(
                            name.isEmpty()
                                    ? expired(catalogue, retention)
                                    : catalogue.named(name).stream().toList());
            if (!isDryRun && (name.isEmpty() || !outcome.backups().isEmpty())) {
                String cluster = context.server().clusterId();
                outcome.problems().addAll(pruner(catalogue).delete(outcome.backups(), cluster, true));
                context.state(target)
                        .update(state -> catalogue.backupsOf(cluster).stream()
                                .findFirst()
                                .map(newest -> afterSave(state, catalogue, newest, false)
                                        .withMark(state.mark()))
                                .orElse(state.saved(Instant.EPOCH, Map.of())));
            }
        });
    }

    private BackupPruner pruner(BackupCatalogue catalogue) {
        return new BackupPruner(catalogue, context.state(target).read().damaged(), progress);
    }

    private List<BackupManifest> expired(BackupCatalogue catalogue, int retention) throws IOException {
        List<String> needed = context.restores().read().waiting().stream()
                .map(request -> request.source().backup())
                .toList();
        return BackupRetention.expired(catalogue.backupsOf(context.server().clusterId()), retention).stream()
                .filter(backup -> !needed.contains(backup.name()))
                .toList();
    }

    private Outcome attempt(Step step) throws InterruptedException {
        var outcome = new Outcome(new ArrayList<>(), new ArrayList<>());
        try (BackupCatalogue catalogue = context.open(target)) {
            step.run(catalogue, outcome);
        } catch (IOException | RuntimeException e) { // The other targets continue.
            LOG.atDebug().setCause(e).log("a backup operation failed");
            outcome.problems().add(BackupFailed.describe(e));
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return outcome;
    }
}
