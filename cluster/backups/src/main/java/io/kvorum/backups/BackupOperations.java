package io.kvorum.backups;

import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupHistory;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.repository.BackupVerifier;
import io.kvorum.backups.repository.DataPart;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.repository.Shortages;
import io.kvorum.backups.state.BackupRecords;
import io.kvorum.backups.state.TargetState;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Location;
import io.kvorum.membership.SharedRecord;
import io.kvorum.restic.BackupFailed;
import io.kvorum.snapshot.schedule.SaveSchedule;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operations on one target, which record their results. Except for {@link #list}, the caller holds the backup lock. */
record BackupOperations(BackupContext context, BackupTarget target, Consumer<String> progress) {
    static final String NO_BACKUP = "there is no backup of this cluster";

    private static final Logger LOG = LoggerFactory.getLogger(BackupOperations.class);

    /**
     * The backups that an operation has saved, found, verified or pruned, and its problems.
     *
     * @param hidden those of the backups that are hidden
     */
    record Outcome(List<BackupManifest> backups, List<String> problems, List<BackupManifest> hidden) {
        Outcome(List<BackupManifest> backups, List<String> problems) {
            this(backups, problems, new ArrayList<>());
        }
    }

    /** The number of scheduled tests of a target that have passed. */
    record PassedTests(long count) {}

    private interface Step {
        void run(BackupCatalogue catalogue, Outcome outcome) throws IOException, InterruptedException;
    }

    Outcome list(BackupListing listing) throws InterruptedException {
        return attempt((catalogue, outcome) -> {
            outcome.hidden().addAll(new Pruning(context, catalogue, progress).hidden());
            outcome.backups().addAll(listing.select(catalogue, outcome.hidden(), progress));
            outcome.problems().addAll(catalogue.problems());
        });
    }

    /** Saves this target's part of a round. */
    Outcome save(BackupRound round) throws InterruptedException {
        var isSuspended = new AtomicBoolean();
        Outcome result = attemptIn(round, (catalogue, outcome) -> {
            var pruning = new Pruning(context, catalogue, progress);
            pruning.makeRoom();
            var run = new BackupRun(context, catalogue, round, progress);
            BackupManifest saved = run.save();
            outcome.backups().add(saved);
            outcome.problems().addAll(run.problems());
            new VolumePlacement(context, catalogue).record(saved);
            BackupHistory history = context.history(catalogue);
            // An on-demand backup satisfies the schedule too.
            Optional<Long> done = context.settings()
                    .schedule(context.server().caHash())
                    .map(times -> SaveSchedule.slot(times, saved.time()))
                    .filter(_ -> failures(run.problems(), round).isEmpty());
            context.state(target)
                    .update(state -> withCopies(state, history)
                            .withSlot(done.orElse(state.slot()))
                            .withMark(catalogue.keys().mark()));
            isSuspended.set(round.isSuspended());
            round.copies().finish(target);
            outcome.problems().addAll(pruning.applyRetention());
            new Neighbours(context, target).observe(catalogue);
        });
        if (isSuspended.get() && !result.problems().isEmpty()) {
            return result; // It remains due.
        }
        if (counts(result)) {
            context.state(target)
                    .update(state -> state.attempted(context.server().now(), failures(result.problems(), round)));
        }
        if (result.problems().isEmpty()) {
            LOG.atInfo()
                    .addKeyValue("name", round.occasion().name())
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

    /** A volume that is known not to fit in the default target has a problem of its own, and a retry would not save it. */
    private List<String> failures(List<String> problems, BackupRound round) {
        boolean areKnown = context.settings().isDefault(target)
                && round.shortages().found().isEmpty();
        return problems.stream()
                .filter(each -> !areKnown || !Shortages.isCauseOf(each))
                .toList();
    }

    /** Lets the other targets of a round copy the volumes that this one has already. */
    Outcome offerCopies(BackupRound round) throws InterruptedException {
        return attemptIn(
                round, (catalogue, _) -> new BackupRun(context, catalogue, round, progress).offerEarlierCopies());
    }

    /** Keeps the target open while others copy from it, and lets none wait for it after a failure. */
    private Outcome attemptIn(BackupRound round, Step step) throws InterruptedException {
        try {
            return attempt((catalogue, outcome) -> {
                try {
                    step.run(catalogue, outcome);
                } finally {
                    round.copies().finish(target);
                }
            });
        } finally {
            round.copies().enter(target, SharedCopies.Phase.DONE);
        }
    }

    /** A restart of a node fails the operations that use it. They remain due, so the schedule repeats them after the rollout. */
    private boolean counts(Outcome result) {
        return result.problems().isEmpty()
                || !context.server().isRestartingNodes().getAsBoolean();
    }

    private static TargetState withCopies(TargetState state, BackupHistory history) {
        List<BackupManifest> line = history.line();
        Map<String, TargetState.Copy> copies = new TreeMap<>();
        for (SavedVolume volume :
                line.isEmpty() ? List.<SavedVolume>of() : line.getFirst().volumes()) {
            BackupRetention.newestWith(line, volume.name(), SavedVolume::isSaved)
                    .flatMap(backup -> backup.volume(volume.name()))
                    .ifPresent(good -> copies.put(
                            good.name(),
                            new TargetState.Copy(good.time(), good.result().consistency())));
        }
        return state.saved(line.isEmpty() ? Instant.EPOCH : line.getFirst().time(), copies)
                .with(history);
    }

    /** Enters the backups that a restored cluster has inherited, unless it has saved one meanwhile. */
    Outcome readHistory() throws InterruptedException {
        return attempt((catalogue, _) -> {
            BackupHistory history = context.history(catalogue);
            context.state(target)
                    .update(state -> state.savedAt().equals(Instant.EPOCH) ? withCopies(state, history) : state);
        });
    }

    /** Makes the current token open the target. */
    Outcome replaceToken() throws InterruptedException {
        return attempt((catalogue, _) -> {
            for (Location location : catalogue.target().writable()) {
                context.prepare(catalogue, location, context.history(catalogue));
            }
            context.state(target)
                    .update(state -> state.withMark(catalogue.keys().mark()));
            LOG.atInfo().addKeyValue("subject", target).log("the new token opens the backups");
        });
    }

    /** Verifies the named backup, or else the newest, which counts as the restore test. */
    Outcome verify(String name) throws InterruptedException {
        return verify(name, DataPart.ALL);
    }

    /** Runs the scheduled restore test. Downloads from a bucket are limited, so each test reads one part of it, until that part passes. */
    Outcome test(Duration interval) throws InterruptedException {
        if (!target.isS3()) {
            return verify("");
        }
        SharedRecord<PassedTests> passed =
                BackupRecords.of(context.server().store(), "tests", target, PassedTests.class, new PassedTests(0));
        Outcome result = verify("", DataPart.after(passed.read().count(), interval));
        if (result.problems().isEmpty()) {
            passed.update(tests -> new PassedTests(tests.count() + 1));
        }
        return result;
    }

    private Outcome verify(String name, DataPart part) throws InterruptedException {
        List<String> damaged = new ArrayList<>();
        Outcome result = attempt((catalogue, outcome) -> {
            BackupHistory history = context.history(catalogue);
            context.state(target).update(state -> state.with(history));
            Optional<BackupManifest> backup =
                    name.isEmpty() ? history.line().stream().findFirst() : catalogue.named(name);
            if (backup.isPresent()) {
                BackupVerifier.Report report = new BackupVerifier(catalogue, part, progress).verify(backup.get());
                outcome.backups().add(backup.get());
                outcome.problems().addAll(report.problems());
                for (SavedVolume volume : backup.get().volumes()) {
                    if (!volume.hasData() && context.isOrphan(target, volume.source())) {
                        outcome.problems().remove(BackupVerifier.noData(volume));
                    }
                }
                damaged.addAll(report.damaged());
            } else if (name.isEmpty()) {
                outcome.problems().addAll(catalogue.problems());
                outcome.problems().add(NO_BACKUP);
            }
        });
        boolean isUnused = context.settings().isDefault(target)
                && context.state(target).peek().savedAt().equals(Instant.EPOCH);
        if ((name.isEmpty() && !isUnused && counts(result)) || !damaged.isEmpty()) {
            context.state(target)
                    .update(state -> state.tested(context.server().now(), result.problems())
                            .withDamage(damaged));
        }
        return result;
    }

    Outcome prune(BackupRequest request) throws InterruptedException {
        return attempt((catalogue, outcome) -> {
            Outcome pruned = new Pruning(context, catalogue, progress).prune(request);
            outcome.backups().addAll(pruned.backups());
            outcome.problems().addAll(pruned.problems());
            outcome.hidden().addAll(pruned.hidden());
            if (!request.dryRun()
                    && (request.name().isEmpty() || !pruned.backups().isEmpty())) {
                BackupHistory history = context.history(catalogue);
                context.state(target).update(state -> withCopies(state, history));
            }
        });
    }

    /** Erases a claim's data from all backups. */
    Outcome erase(String claim) throws InterruptedException {
        return attempt((catalogue, outcome) -> {
            Outcome erased = new Pruning(context, catalogue, progress).erase(claim);
            outcome.backups().addAll(erased.backups());
            outcome.problems().addAll(erased.problems());
            BackupHistory history = context.history(catalogue);
            context.state(target).update(state -> withCopies(state, history));
        });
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
