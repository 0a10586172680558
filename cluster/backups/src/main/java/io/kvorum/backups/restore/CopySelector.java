package io.kvorum.backups.restore;

import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupHistory;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.storage.BackupTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Selects the copy from which a volume is restored into the running cluster.
 *
 * @param name of the backup; empty for the newest in this cluster's history
 */
public record CopySelector(List<Target> targets, String name, Consumer<String> notes) {
    /** Tells whether a target has a volume's data at a reachable location. */
    public interface Availability {
        boolean has(SavedVolume volume) throws IOException;
    }

    /** @param all includes the backups of other clusters */
    public record Target(BackupTarget target, List<BackupManifest> all, BackupHistory history, Availability data) {
        public static Target of(BackupCatalogue catalogue, BackupHistory history) {
            return new Target(
                    catalogue.target().target(),
                    catalogue.backups(),
                    history,
                    volume -> catalogue.locate(volume).isPresent());
        }
    }

    /** @param alternatives the reasons why the operator must select a backup by name */
    public record Copy(RestoreRequest.Source source, SavedVolume saved, List<String> alternatives) {
        String ambiguity() {
            return "name the backup to restore; the newest of %s is %s (%d KiB), but %s"
                    .formatted(
                            saved.claim(), source.backup(), source.bytes() >> 10, String.join(", and ", alternatives));
        }
    }

    /** Selects the newest reachable copy, and prefers a consistent one of the same data. */
    public Optional<Copy> select(Predicate<SavedVolume> matches) throws IOException {
        Optional<Copy> newest = newest(matches);
        if (newest.isEmpty() || newest.get().saved().hasGoodData()) {
            return newest;
        }
        String origin = newest.get().saved().source().origin();
        Optional<Copy> consistent = newest(matches.and(SavedVolume::hasGoodData)
                .and(saved -> saved.source().origin().equals(origin)));
        if (consistent.isPresent()) {
            notes.accept("note: %s has a newer copy of %s that may be inconsistent; name that backup to use it"
                    .formatted(
                            newest.get().source().backup(), newest.get().saved().claim()));
        }
        return consistent.or(() -> newest);
    }

    /** Within a target, the order does not depend on clocks. */
    private Optional<Copy> newest(Predicate<SavedVolume> wanted) throws IOException {
        List<Copy> found = new ArrayList<>();
        for (Target target : targets) {
            newest(target, wanted).ifPresent(found::add);
        }
        return found.stream().max(Comparator.comparing(each -> each.saved().time()));
    }

    private Optional<Copy> newest(Target target, Predicate<SavedVolume> wanted) throws IOException {
        for (BackupManifest backup : name.isEmpty()
                ? target.history().line()
                : target.all().stream()
                        .filter(each -> each.name().equals(name))
                        .limit(1)
                        .toList()) {
            // A retained volume may name the same claim as its successor.
            Optional<SavedVolume> saved = backup.volumes().stream()
                    .filter(wanted)
                    .max(Comparator.comparing(each -> each.source().created()));
            if (saved.isPresent() && target.data().has(saved.get())) {
                return Optional.of(new Copy(
                        RestoreRequest.Source.of(target.target(), backup, saved.get()),
                        saved.get(),
                        name.isEmpty()
                                ? target.history()
                                        .alternativesTo(backup, saved.get().claim())
                                : List.of()));
            }
        }
        return Optional.empty();
    }
}
