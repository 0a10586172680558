package io.kvorum.backups;

import io.kvorum.backups.node.SiteInventory.SiteNode;
import io.kvorum.backups.repository.BackupKeys;
import io.kvorum.backups.state.ClusterLock;
import io.kvorum.backups.state.TargetState;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Backoff;
import io.kvorum.restic.BackupFailed;
import io.kvorum.snapshot.schedule.CronTimes;
import io.kvorum.snapshot.schedule.SaveRules;
import io.kvorum.snapshot.schedule.SaveSchedule;
import io.kvorum.store.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

/**
 * Runs the backups, restore tests and token changes that are due. Every server with the target checks the shared state, and the first to
 * get the lock does the work. So it needs no leader, and catches up after an outage.
 */
final class BackupSchedule implements AutoCloseable {

    /** Applications and the other nodes start first. */
    private static final Duration START_DELAY = Duration.ofMinutes(2);

    static final Backoff RETRY = new Backoff(Duration.ofMinutes(5), Duration.ofHours(6));

    private final BackupContext context;
    private final ClusterLock lock;
    private final Optional<CronTimes> times;
    private final SaveSchedule task;
    private final DiskWatch disk;
    private final RestingTarget resting;
    /** The remaining fields belong to the task, and to the operation for which it waits. */
    private final Map<BackupTarget, Long> savedNanos = new HashMap<>();

    private long startNanos;
    private BackupKeys keys = new BackupKeys("", "");

    BackupSchedule(BackupContext context, ClusterLock lock) {
        this.context = context;
        this.lock = lock;
        this.disk = new DiskWatch(context, lock);
        this.resting = new RestingTarget(context, System::nanoTime);
        this.times = context.settings().schedule(context.server().caHash());
        this.task = new SaveSchedule(
                BackgroundTask.named("backup-schedule")
                        .deadline(Duration.ofDays(7))
                        .expecting(BackupFailed.class, IOException.class, StoreException.class)
                        .backoff(Duration.ofSeconds(20), Duration.ofMinutes(2)),
                times,
                context.server().clock(),
                this::runDue);
    }

    void start() {
        startNanos = System.nanoTime();
        task.start();
        disk.start();
    }

    /** A failed backup is repeated at growing intervals, and at each scheduled time. */
    static boolean isBackupDue(TargetState state, long slot, Instant now) {
        TargetState.Attempt last = state.backup();
        return last.failures() == 0
                ? slot > state.slot()
                : last.time().getEpochSecond() < slot || last.isOlderThan(RETRY.after(last.failures()), now);
    }

    /** A backup that has missed a node is repeated when that node is back, however long the intervals have grown meanwhile. */
    static boolean hasNodeReturned(TargetState state, List<SiteNode> nodes, Instant now) {
        TargetState.Attempt last = state.backup();
        return last.isOlderThan(RETRY.after(1), now)
                && nodes.stream()
                        .anyMatch(
                                node -> node.isReady() && last.error().contains(VolumeTransfers.notReady(node.name())));
    }

    /** A failed test is repeated after the next complete backup, at growing intervals because it downloads much. */
    static boolean isTestDue(TargetState state, Duration interval, Instant now) {
        TargetState.Attempt last = state.test();
        boolean mayPassNow = last.failures() > 0
                && state.backup().failures() == 0
                && state.savedAt().isAfter(last.time())
                && last.isOlderThan(Duration.ofDays(last.failures() - 1L), now);
        return !state.savedAt().equals(Instant.EPOCH)
                && SaveRules.isTestDue(interval, Optional.of(last.time()), mayPassNow, now);
    }

    private void runDue(OptionalLong slot) throws IOException, InterruptedException {
        List<BackupTarget> targets = context.targetsInUse();
        if (targets.isEmpty()) {
            return;
        }
        if (!keys.token().equals(context.server().password().get())) {
            keys = context.keys();
        }
        List<String> problems = new ArrayList<>();
        for (BackupTarget target : targets) {
            var operations = new BackupOperations(context, target, _ -> {});
            // A restored cluster has backups before it saves its first, and a rotation must reach them too.
            if (context.state(target).peek().mark().isEmpty()) {
                if (context.state(target).isFromSnapshot()) {
                    operations.readHistory();
                }
                context.state(target).update(state -> state.mark().isEmpty() ? state.withMark(keys.mark()) : state);
            }
            runIf(
                    target,
                    state -> !state.mark().equals(keys.mark()),
                    () -> problems.addAll(operations.replaceToken().problems()));
        }
        if (slot.isPresent()
                && hasRunFor(context.restores().peek().waiting().isEmpty() ? START_DELAY : Duration.ofHours(1))) {
            saveDue(targets);
            resting.expireIfDue(lock);
        }
        Duration interval = context.server().snapshots().restoreTestInterval();
        for (BackupTarget target : targets) {
            if (!context.isAtRest(target) && (hasRunFor(SaveRules.FIRST_TEST_DELAY) || hasRunFor(interval))) {
                runIf(
                        target,
                        state -> isTestDue(state, interval, now()),
                        () -> new BackupOperations(context, target, _ -> {}).test(interval));
            }
        }
        if (!problems.isEmpty()) {
            throw new BackupFailed("the new token does not open the backups yet: " + problems.getFirst());
        }
    }

    /** Saves one backup to all targets that need one. */
    private void saveDue(List<BackupTarget> targets) throws InterruptedException {
        Predicate<BackupTarget> needsBackup =
                target -> needsBackup(target, context.state(target).peek());
        if (!lock.isIdle()
                || targets.stream().noneMatch(needsBackup)
                || context.server().isRestartingNodes().getAsBoolean()) {
            return;
        }
        lock.call(_ -> {}, () -> {
            Instant now = now();
            long slot = slot(now);
            List<BackupTarget> due = targets.stream()
                    .filter(target -> needsBackup(target, context.state(target).read()))
                    .toList();
            boolean isFirstAttempt = due.stream()
                    .anyMatch(target -> isFirstAttempt(context.state(target).read(), slot));
            due.forEach(target -> savedNanos.put(target, System.nanoTime()));
            var occasion = BackupOccasion.scheduled(
                    times.orElseThrow(), context.settings().isNightly(), slot, isFirstAttempt, now);
            return new BackupRound(context, occasion, due, needsBackup).save(_ -> {});
        });
    }

    private boolean needsBackup(BackupTarget target, TargetState state) {
        try {
            return !context.isAtRest(target)
                    && (isBackupDue(state, slot(now()), now())
                            || hasNodeReturned(state, context.site().nodes(), now())
                            || isFromTheFuture(target, state)
                            || SecondCopies.of(context)
                                    .isDue(
                                            target,
                                            context.withoutOrphans(
                                                    target, context.site().volumes()),
                                            now()));
        } catch (IOException e) {
            throw new BackupFailed(BackupFailed.describe(e), e);
        }
    }

    static boolean isFirstAttempt(TargetState state, long slot) {
        return state.slot() < slot && state.backup().time().getEpochSecond() < slot;
    }

    private long slot(Instant now) {
        return SaveSchedule.slot(times.orElseThrow(), now);
    }

    /** After a clock correction, one backup resets the schedule. Servers whose clocks disagree must not repeat that forever. */
    private boolean isFromTheFuture(BackupTarget target, TargetState state) {
        Long last = savedNanos.get(target);
        return state.slot() > now().plus(Duration.ofHours(1)).getEpochSecond()
                && (last == null
                        || System.nanoTime() - last > Duration.ofHours(12).toNanos());
    }

    private void runIf(BackupTarget target, Predicate<TargetState> isDue, Callable<Object> operation)
            throws InterruptedException {
        if (lock.isIdle()
                && isDue.test(context.state(target).peek())
                && !context.server().isRestartingNodes().getAsBoolean()) {
            lock.call(_ -> {}, () -> isDue.test(context.state(target).read()) ? operation.call() : target);
        }
    }

    private boolean hasRunFor(Duration time) {
        return System.nanoTime() - startNanos > time.toNanos();
    }

    private Instant now() {
        return context.server().now();
    }

    @Override
    public void close() {
        disk.close();
        task.close();
    }
}
