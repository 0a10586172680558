package io.kvorum.backups;

import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.restic.Restic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * The copies of volumes that the targets of one {@link BackupRound} offer to each other, and the order in which the targets use the nodes.
 * Each wait ends with a step of another target, which has its own deadline. Thread-safe.
 */
final class SharedCopies {
    /** A target passes through these in order, or skips to the last one. */
    enum Phase {
        OPENING,
        /** It has offered its earlier copies, and may run jobs on nodes. */
        SAVING,
        COPYING,
        DONE
    }

    /**
     * @param restic shows only this copy
     * @param isNew false if it is from an earlier round
     */
    record Offer(BackupTarget target, SavedVolume saved, Restic restic, boolean isNew) {}

    /** Jobs on nodes. */
    interface NodeWork {
        void run() throws InterruptedException;
    }

    private final List<BackupTarget> sources;
    private final Duration openingLimit;
    private final Map<BackupTarget, Phase> phases = new HashMap<>();
    private final Map<String, List<Offer>> offers = new HashMap<>();
    /** A node runs one backup job at a time. */
    private final Semaphore nodes = new Semaphore(1, true);

    /** @param sources further targets, which are only read */
    SharedCopies(List<BackupTarget> targets, List<BackupTarget> sources, Duration openingLimit) {
        this.sources = sources;
        this.openingLimit = openingLimit;
        targets.forEach(target -> phases.put(target, Phase.OPENING));
        sources.forEach(target -> phases.put(target, Phase.OPENING));
    }

    synchronized void enter(BackupTarget target, Phase phase) {
        phases.put(target, phase);
        notifyAll();
    }

    synchronized boolean isDone(BackupTarget target) {
        return phases.getOrDefault(target, Phase.DONE) == Phase.DONE;
    }

    synchronized void offer(Offer offer) {
        offers.computeIfAbsent(offer.saved().name(), _ -> new ArrayList<>()).add(offer);
    }

    /** Returns the newest copy of a volume. It prefers the target's own, and takes no earlier one from a farther target. */
    synchronized Optional<Offer> find(BackupTarget target, String volume) {
        return offers.getOrDefault(volume, List.of()).stream()
                .filter(each -> each.isNew() || each.target().distance() <= target.distance())
                .max(Comparator.comparing((Offer each) -> each.saved().time())
                        .thenComparing(each -> each.target().equals(target))
                        .thenComparingInt(each -> -each.target().distance()));
    }

    /** Waits until the nearer targets, and the sources at the same distance, have made their offers. */
    synchronized void awaitNearer(BackupTarget target) throws InterruptedException {
        long end = System.nanoTime() + openingLimit.toNanos();
        while (isAnyNearerIn(Phase.SAVING, target)
                || (isAnyNearerIn(Phase.OPENING, target) && end - System.nanoTime() > 0)) {
            wait(Math.clamp(Duration.ofNanos(end - System.nanoTime()).toMillis(), 100, 10_000));
        }
    }

    private boolean isAnyNearerIn(Phase phase, BackupTarget target) {
        return phases.entrySet().stream()
                .filter(each -> each.getValue() == phase)
                .map(Map.Entry::getKey)
                .anyMatch(other -> other.distance() < target.distance()
                        || (other.distance() == target.distance() && sources.contains(other)));
    }

    void onNodes(NodeWork work) throws InterruptedException {
        nodes.acquire();
        try {
            work.run();
        } finally {
            nodes.release();
        }
    }

    /** Ends a target's part, and waits until no other one may read from it. Only then may it be pruned or closed. */
    synchronized void finish(BackupTarget target) throws InterruptedException {
        enter(target, Phase.DONE);
        boolean hasOffered = offers.values().stream()
                .flatMap(List::stream)
                .anyMatch(each -> each.target().equals(target));
        while (hasOffered && !phases.keySet().stream().allMatch(other -> isDone(other) || sources.contains(other))) {
            wait();
        }
    }
}
