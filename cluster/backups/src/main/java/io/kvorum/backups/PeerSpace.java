package io.kvorum.backups;

import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.Misfit;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.repository.Shortages;
import io.kvorum.backups.repository.Shortages.Shortage;
import io.kvorum.backups.repository.SpaceRecovery;
import io.kvorum.backups.state.Placements;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.DiskShare;
import io.kvorum.backups.storage.Location;
import io.kvorum.snapshot.schedule.SaveRules;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Keeps the target {@code peers} within its {@link DiskShare} on each server. The oldest backups give way to new data and to other files,
 * but only if that makes room. The caller holds the backup lock.
 */
record PeerSpace(BackupContext context, Consumer<String> progress) {
    /** Measuring reads the volume, so scheduled backups do it about once a day. */
    private static final Duration MEASURING_INTERVAL = Duration.ofHours(12);
    /** For the cluster data and the changes of the volume until the repetition. */
    private static final long MARGIN_BYTES = 4L << 20;

    /** Returns what is known before the first attempt at a backup. */
    Shortages before(BackupOccasion occasion) {
        Map<String, Misfit> known =
                context.placements(BackupTarget.PEERS).read().misfits();
        return new Shortages(
                known,
                known.entrySet().stream()
                        .filter(each -> occasion.slot() != BackupManifest.ON_DEMAND
                                && !SaveRules.hasPassed(
                                        MEASURING_INTERVAL,
                                        each.getValue().measured(),
                                        context.server().now()))
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet()));
    }

    /**
     * Makes room for the volumes that an attempt has rejected, the smallest first, and records those for which there is none.
     *
     * @param saved the attempt's backup, if it has completed one
     * @return the knowledge for a repetition, which leaves those out; empty if it would change nothing
     */
    Optional<Shortages> after(Shortages attempt, List<BackupManifest> saved) throws IOException, InterruptedException {
        List<Shortage> found = attempt.found().stream()
                .sorted(Comparator.comparingLong(Shortage::bytes))
                .toList();
        if (found.isEmpty()) {
            return Optional.empty();
        }
        Map<String, Misfit> misfits = makeRoomFor(found);
        Map<String, Misfit> known = context.placements(BackupTarget.PEERS)
                .update(before -> {
                    Map<String, Misfit> all = new TreeMap<>(before.misfits());
                    found.forEach(each -> all.remove(each.volume()));
                    all.putAll(misfits);
                    return new Placements(before.stored(), all);
                })
                .misfits();
        // A volume fails together with the others of its pods.
        boolean mayGain = saved.stream()
                .flatMap(backup -> backup.volumes().stream())
                .filter(each -> Shortages.isCauseOf(each.result().error()))
                .map(SavedVolume::name)
                .anyMatch(
                        name -> !known.containsKey(name) || attempt.known(name).isEmpty());
        return mayGain || saved.stream().anyMatch(backup -> backup.slot() != BackupManifest.ON_DEMAND)
                ? Optional.of(new Shortages(known, Set.copyOf(known.keySet())))
                : Optional.empty();
    }

    private Map<String, Misfit> makeRoomFor(List<Shortage> found) throws IOException, InterruptedException {
        Map<String, Misfit> misfits = new HashMap<>();
        try (BackupCatalogue catalogue = context.open(BackupTarget.PEERS)) {
            var pruning = new Pruning(context, catalogue, progress);
            List<BackupManifest> candidates = pruning.expendable();
            int count = 0;
            for (Location location : catalogue.target().writable()) {
                List<Shortage> own = found.stream()
                        .filter(each -> each.server().equals(location.server()))
                        .toList();
                DiskShare share = location.share();
                if (own.isEmpty() || share == null) {
                    continue;
                }
                SpaceRecovery.Gain gain = new SpaceRecovery(catalogue)
                        .gain(location, context.server().clusterId(), candidates);
                long most = gain.of(candidates.size());
                long admitted = MARGIN_BYTES - share.spareBytes();
                long missing = 0;
                for (Shortage each : own) {
                    if (admitted + each.bytes() + each.reservedBytes() <= most) {
                        admitted += each.bytes();
                        missing = Math.max(missing, admitted + each.reservedBytes());
                    } else {
                        misfits.put(
                                each.volume(),
                                new Misfit(
                                        each.server(),
                                        each.bytes() + each.reservedBytes() + MARGIN_BYTES,
                                        context.server().now()));
                    }
                }
                count = Math.max(count, SpaceRecovery.fewest(missing, candidates.size(), gain));
            }
            if (count > 0 || found.stream().anyMatch(Shortage::hasLeftovers)) {
                pruning.giveWay(candidates.subList(0, count));
            }
        }
        return misfits;
    }

    /**
     * Deletes the fewest backups that bring this server back within its share, or else prevent the eviction of pods.
     *
     * @return the bytes that further deletions could free
     */
    long relieveOwnDisk() throws IOException, InterruptedException {
        try (BackupCatalogue catalogue = context.open(BackupTarget.PEERS)) {
            Location own = catalogue.target().locations().stream()
                    .filter(each -> each.server().equals(context.server().name()))
                    .findFirst()
                    .orElseThrow();
            var pruning = new Pruning(context, catalogue, progress);
            List<BackupManifest> candidates = pruning.expendable();
            SpaceRecovery.Gain gain =
                    new SpaceRecovery(catalogue).gain(own, context.server().clusterId(), candidates);
            long most = gain.of(candidates.size());
            long missing = context.targets().ownShare().toFree(most);
            if (missing == 0) {
                return most;
            }
            int count = SpaceRecovery.fewest(missing, candidates.size(), gain);
            long freed = gain.of(count);
            pruning.giveWay(candidates.subList(0, count));
            return most - freed;
        }
    }
}
