package io.kvorum.backups;

import io.kvorum.backups.repository.Shortages;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.task.Threads;
import io.kvorum.restic.BackupFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One backup to several targets, with a thread for each. A node saves each volume once, to the nearest target that accepts it, and the
 * server copies it from there to the others. Thread-safe; used once.
 */
final class BackupRound {
    /** restic records its progress every ten minutes, so a copy that is ended after this time has advanced. */
    private static final Duration MIN_COPY_TIME = Duration.ofMinutes(15);

    private static final Duration DUE_CHECK_INTERVAL = Duration.ofSeconds(20);

    /** Waits for a target that is still being opened. A farther one then takes its place. */
    private static final Duration OPENING_LIMIT = Duration.ofMinutes(2);

    /** The first uses the freed space, and the second is for volumes that have moved to another server. */
    private static final int MAX_REPETITIONS = 2;

    private final BackupContext context;
    private final BackupOccasion occasion;
    private final List<BackupTarget> targets;
    private final List<BackupTarget> sources;
    private final Predicate<BackupTarget> isDue;
    private final SharedCopies copies;
    private final Shortages shortages;
    private final long startNanos = System.nanoTime();
    private volatile long checkedNanos = startNanos;
    private volatile boolean isSuspended;

    /** @param isDue tells if a target needs a further backup, for which a long copy is suspended */
    BackupRound(
            BackupContext context, BackupOccasion occasion, List<BackupTarget> targets, Predicate<BackupTarget> isDue) {
        this(context, occasion, targets, isDue, new PeerSpace(context, _ -> {}).before(occasion));
    }

    private BackupRound(
            BackupContext context,
            BackupOccasion occasion,
            List<BackupTarget> targets,
            Predicate<BackupTarget> isDue,
            Shortages shortages) {
        this.shortages = shortages;
        this.context = context;
        this.occasion = occasion;
        this.targets = targets;
        this.isDue = isDue;
        this.sources = context.settings().targets().stream()
                .filter(this::mayHaveCopies)
                .toList();
        this.copies = new SharedCopies(targets, sources, OPENING_LIMIT);
    }

    /** Returns true for a further target that has a backup of this scheduled time, and is not farther than all that need one. */
    private boolean mayHaveCopies(BackupTarget other) {
        return occasion.slot() >= 0
                && !targets.contains(other)
                && targets.stream().anyMatch(target -> other.distance() <= target.distance())
                && context.state(other).peek().savedAt().getEpochSecond() >= Math.max(1, occasion.slot());
    }

    /** Returns the outcomes in the order of the targets. The caller holds the backup lock. */
    Map<BackupTarget, BackupOperations.Outcome> save(Consumer<String> progress) throws InterruptedException {
        Map<BackupTarget, BackupOperations.Outcome> outcomes = saveOnce(progress);
        BackupRound last = this;
        for (int repetition = 0; outcomes.containsKey(BackupTarget.PEERS); repetition++) {
            Optional<Shortages> next =
                    last.makeRoom(Objects.requireNonNull(outcomes.get(BackupTarget.PEERS)), progress);
            if (next.isEmpty() || repetition == MAX_REPETITIONS) {
                break;
            }
            last = new BackupRound(context, occasion, List.of(BackupTarget.PEERS), isDue, next.get());
            outcomes.putAll(last.saveOnce(progress));
        }
        return outcomes;
    }

    private Optional<Shortages> makeRoom(BackupOperations.Outcome outcome, Consumer<String> progress)
            throws InterruptedException {
        try {
            return new PeerSpace(context, progress).after(shortages, outcome.backups());
        } catch (IOException | EnvironmentFailed e) {
            outcome.problems().add("failed to free space: " + BackupFailed.describe(e));
            return Optional.empty();
        }
    }

    private Map<BackupTarget, BackupOperations.Outcome> saveOnce(Consumer<String> progress)
            throws InterruptedException {
        List<Callable<BackupOperations.Outcome>> tasks = new ArrayList<>();
        Stream.concat(targets.stream(), sources.stream())
                .forEach(target -> tasks.add(() -> {
                    var operations = new BackupOperations(context, target, progress);
                    return targets.contains(target) ? operations.save(this) : operations.offerCopies(this);
                }));
        Map<BackupTarget, BackupOperations.Outcome> outcomes = new LinkedHashMap<>();
        try (ExecutorService threads = Executors.newThreadPerTaskExecutor(Threads.platform("backup-target"))) {
            List<Future<BackupOperations.Outcome>> results = threads.invokeAll(tasks);
            for (BackupTarget target : targets) {
                Future<BackupOperations.Outcome> result = results.get(outcomes.size());
                if (result.state() == Future.State.FAILED) {
                    throw new BackupFailed(BackupFailed.describe(result.exceptionNow()), result.exceptionNow());
                }
                outcomes.put(target, result.resultNow());
            }
        }
        return outcomes;
    }

    BackupOccasion occasion() {
        return occasion;
    }

    Shortages shortages() {
        return shortages;
    }

    SharedCopies copies() {
        return copies;
    }

    /** Returns true if the copies were ended so that another target gets its backup. The next round continues them. */
    boolean isSuspended() {
        return isSuspended;
    }

    /** @throws BackupFailed if the copies that began at this time must end */
    void requireTimeToCopy(long sinceNanos) {
        long now = System.nanoTime();
        if (now - sinceNanos > context.settings().timeout().toNanos()) {
            throw new BackupFailed("its copy to the target did not finish within --backup-timeout");
        }
        if (!isSuspended
                && now - sinceNanos > MIN_COPY_TIME.toNanos()
                && now - checkedNanos > DUE_CHECK_INTERVAL.toNanos()) {
            checkedNanos = now;
            isSuspended =
                    context.settings().targets().stream().anyMatch(each -> copies.isDone(each) && isDue.test(each));
        }
        if (isSuspended) {
            throw new BackupFailed("its copy to the target continues after the backup to another one");
        }
    }
}
