package io.kvorum.backups.restore;

import io.kvorum.backups.kept.KeptVolume;
import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.restic.BackupFailed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides between the kept data of a claim and its newest backup, for a restore that names neither. Immutable.
 *
 * @param live the volume that the claim has now
 */
record KeptSelector(String claim, List<KeptVolume> entries, Optional<LocalVolume> live, Consumer<String> notes) {
    private static final int MAX_CHOICES = 10;
    private static final long MIN_COMPARED_BYTES = 64 << 10;

    /**
     * Returns empty to use the backup.
     *
     * @throws BackupFailed if the candidates are of different volumes, so that only the operator knows the right one
     */
    Optional<KeptVolume> select(Optional<CopySelector.Copy> backup) {
        List<KeptVolume> deleted = deletedVolumes().stream()
                .filter(entry -> !entry.isOutdated() || backup.isEmpty())
                .toList();
        if (deleted.size() == 1
                && backup.map(copy -> supersedes(deleted.getFirst(), copy)).orElse(true)) {
            return Optional.of(deleted.getFirst());
        }
        if (entries.isEmpty() || (deleted.isEmpty() && backup.isPresent())) {
            return Optional.empty();
        }
        List<String> choices = new ArrayList<>();
        Stream.concat(deleted.reversed().stream(), entries.stream())
                .distinct()
                .limit(MAX_CHOICES)
                .forEach(entry -> choices.add(entry.summary()));
        backup.ifPresent(copy -> {
            choices.add("the backup %s (%d KiB, saved at %s)"
                    .formatted(
                            copy.source().backup(),
                            copy.source().bytes() >> 10,
                            copy.source().time()));
            choices.addAll(copy.alternatives());
        });
        choices.forEach(choice -> notes.accept("candidate: " + choice));
        throw new BackupFailed("name the data to restore, as in: k3s backup restore %s --claim %s"
                .formatted((deleted.isEmpty() ? entries.getFirst() : deleted.getLast()).id(), claim));
    }

    /** Returns the best entry of each deleted volume whose data does not continue in the live one, the latest volume first. */
    private List<KeptVolume> deletedVolumes() {
        Comparator<KeptVolume> better = Comparator.comparing(
                        (KeptVolume entry) -> entry.source().created())
                .thenComparing(entry -> !entry.isOutdated())
                .thenComparing(entry -> live.filter(volume -> volume.node().equals(entry.node()))
                        .isPresent())
                .thenComparing(KeptVolume::isTrusted);
        return entries.stream()
                .filter(KeptVolume::wasDeleted)
                // A failed restore leaves a later volume of the same origin, which must not hide its source.
                .filter(entry -> entry.item().origin().detail(Origin.UNFILLED).isEmpty())
                .filter(entry -> live.filter(
                                volume -> volume.origin().equals(entry.source().origin()))
                        .isEmpty())
                .collect(Collectors.toMap(
                        entry -> entry.source().origin(),
                        Function.identity(),
                        BinaryOperator.maxBy(better),
                        TreeMap::new))
                .values()
                .stream()
                .sorted(better.reversed())
                .toList();
    }

    /** Returns true if the entry is the later state of the saved volume, and nothing suggests that it has lost data. */
    private static boolean supersedes(KeptVolume entry, CopySelector.Copy backup) {
        LocalVolume saved = backup.saved().source();
        long bytes = entry.item().bytes();
        boolean hasShrunk = bytes > 0
                && backup.source().bytes() >= MIN_COMPARED_BYTES
                && bytes <= backup.source().bytes() / 4;
        return saved.origin().equals(entry.source().origin())
                && backup.alternatives().isEmpty()
                && !hasShrunk
                && (entry.isTrusted() || SiteInventory.nodesOf(saved).contains(entry.node()));
    }
}
