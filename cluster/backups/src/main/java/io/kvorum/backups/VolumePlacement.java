package io.kvorum.backups;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.Misfit;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.state.Placements;
import io.kvorum.backups.state.Placements.Placement;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Location;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Selects the location of each volume's backup in one target, and records it. Thread-safe; used for one backup. */
final class VolumePlacement {
    private final BackupContext context;
    private final BackupCatalogue catalogue;
    private final BackupTarget target;
    private final Placements before;

    VolumePlacement(BackupContext context, BackupCatalogue catalogue) {
        this.context = context;
        this.catalogue = catalogue;
        this.target = catalogue.target().target();
        this.before = context.placements(target).read();
    }

    /** A volume stays with its peer. If it did not fit there, it tries the one with the most space. */
    Location select(SavedVolume entry, List<Location> usable) throws IOException {
        List<String> nodes = SiteInventory.nodesOf(entry.source());
        List<Location> peers = usable.stream()
                .filter(each -> target.isPeers() && !nodes.contains(each.server()))
                .toList();
        Placement last = before.stored().get(entry.name());
        Optional<Location> preferred = before.misfits().containsKey(entry.name())
                ? peers.stream().max(Comparator.comparingLong(Location::freeBytes))
                : peers.stream()
                        .filter(each -> last != null && each.server().equals(last.server()))
                        .findFirst();
        return preferred.isPresent()
                ? preferred.get()
                : catalogue.target().locationFor(nodes, entry.repository(), usable);
    }

    void record(BackupManifest backup) throws IOException {
        SecondCopies site = SecondCopies.of(context);
        Map<String, Placement> stored = new TreeMap<>(before.stored());
        Map<String, Misfit> misfits = new TreeMap<>(before.misfits());
        List<String> names = backup.volumes().stream()
                .filter(each -> !each.source().excluded())
                .map(SavedVolume::name)
                .toList();
        stored.keySet().retainAll(names);
        misfits.keySet().retainAll(names);
        for (SavedVolume volume : backup.volumes()) {
            Optional<Location> location = volume.isSaved() ? catalogue.locate(volume) : Optional.empty();
            if (location.isPresent()) {
                stored.put(volume.name(), placement(volume.source(), location.get(), site));
                misfits.remove(volume.name());
            }
        }
        context.placements(target).update(_ -> new Placements(stored, misfits));
    }

    private Placement placement(LocalVolume volume, Location location, SecondCopies site) throws IOException {
        boolean isApart = !location.server().equals(volume.node())
                || location.device().isApartFrom(volume.volume().path());
        Placement last = before.stored().get(volume.volume().name());
        int misses = isApart || !target.isPeers() || !site.hasOtherServer(volume)
                ? 0
                : 1 + (last == null ? 0 : last.misses());
        return new Placement(
                volume.node(), location.server(), context.server().holders().apply(location.server()), isApart, misses);
    }
}
