package io.kvorum.backups.repository;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Finds the volumes whose data a new backup lacks. Pure. */
final class DataLosses {
    /** Each one keeps a backup. A tenant can displace only those of its own namespace. */
    private static final int MAX_PER_NAMESPACE = 10;

    private static final long MIN_BYTES = 64 << 10;
    private static final long EMPTY_DIRECTORY_BYTES = 4096;

    private DataLosses() {}

    /**
     * @param known the losses until the newest earlier backup
     * @param earlier newest first
     * @return newest first
     */
    static List<DataLoss> after(List<DataLoss> known, List<BackupManifest> earlier, BackupManifest backup) {
        List<DataLoss> all = new ArrayList<>();
        for (SavedVolume before :
                earlier.isEmpty() ? List.<SavedVolume>of() : earlier.getFirst().volumes()) {
            if (!before.source().excluded()) {
                BackupRetention.bestWith(earlier, before.name())
                        .flatMap(last -> find(before, last, earlier.getFirst(), backup))
                        .ifPresent(all::add);
            }
        }
        all.removeIf(found -> known.stream().anyMatch(old -> old.id().equals(found.id())));
        known.forEach(loss -> updated(loss, backup).ifPresent(all::add));
        Map<String, Integer> counts = new HashMap<>();
        return all.stream()
                .filter(loss -> counts.merge(loss.claim().split("/", 2)[0], 1, Integer::sum) <= MAX_PER_NAMESPACE)
                .toList();
    }

    private static Optional<DataLoss> find(
            SavedVolume before, BackupManifest last, BackupManifest previous, BackupManifest backup) {
        SavedVolume copy = last.volume(before.name()).orElseThrow();
        String origin = copy.source().origin();
        Optional<SavedVolume> same = backup.volume(before.name());
        Optional<SavedVolume> ofClaim = backup.volumeOf(before.claim());
        // A clock that was set back must not shorten the grace period.
        long noticed = Math.max(backup.time().getEpochSecond(), last.time().getEpochSecond());
        Function<DataLoss.Kind, Optional<DataLoss>> loss = kind -> Optional.of(new DataLoss(
                kind, before.claim(), origin, last.name(), copy.result().bytes(), noticed));
        if (same.filter(volume -> !volume.source().origin().equals(origin)).isPresent()) {
            return Optional.empty(); // A restore has replaced it on request.
        }
        boolean wasInUse =
                previous.volumeOf(before.claim()).filter(before::equals).isPresent();
        if (wasInUse
                && ofClaim.filter(volume -> !volume.source().origin().equals(origin))
                        .isPresent()) {
            return loss.apply(DataLoss.Kind.REPLACED);
        }
        Optional<SavedVolume> now = same.or(() -> backup.volumes().stream()
                .filter(volume -> volume.source().origin().equals(origin))
                .findFirst());
        if (now.isEmpty()) {
            return wasInUse ? loss.apply(DataLoss.Kind.VANISHED) : Optional.empty();
        }
        return now.get().hasData()
                        && hasShrunk(copy.result().bytes(), now.get().result().bytes())
                ? loss.apply(DataLoss.Kind.SHRANK)
                : Optional.empty();
    }

    /** Returns empty if the data is back. */
    private static Optional<DataLoss> updated(DataLoss loss, BackupManifest backup) {
        Optional<SavedVolume> now = backup.volumeOf(loss.claim());
        boolean isBack = now.filter(volume -> volume.hasData()
                        && volume.source().origin().equals(loss.origin())
                        && loss.isMadeUpBy(volume.result().bytes()))
                .isPresent();
        DataLoss.Kind kind =
                loss.kind() == DataLoss.Kind.VANISHED && now.isPresent() ? DataLoss.Kind.REPLACED : loss.kind();
        long noticed = loss.noticed() == 0 ? backup.time().getEpochSecond() : loss.noticed();
        return isBack
                ? Optional.empty()
                : Optional.of(new DataLoss(kind, loss.claim(), loss.origin(), loss.backup(), loss.bytes(), noticed));
    }

    static boolean hasShrunk(long before, long now) {
        return (before >= MIN_BYTES && now <= before / 4)
                || (now <= EMPTY_DIRECTORY_BYTES && before > EMPTY_DIRECTORY_BYTES);
    }
}
