package io.kvorum.drbd;

import io.kvorum.nodestate.replaced.EntryUsage;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.nodestate.replaced.KeptEntry;
import io.kvorum.nodestate.replaced.KeptLogicalVolume;
import io.kvorum.nodestate.replaced.Origin;
import io.kvorum.nodestate.replaced.ReplacedData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Hands copies that are no longer in use to {@link ReplacedData}, and takes their space back for new ones. Thread-safe.
 *
 * @param root contains the directories of the copies
 */
record KeptCopies(ReplacedData store, Path root) {
    /** Needs no free space, and can be repeated after an interruption. The copy must have no DRBD device. */
    void keep(CopyDirectory copy, BackingStorage storage, Origin origin) throws IOException {
        // Without its metadata, the copy is never attached again, so its data may change.
        storage.deleteMetadata();
        if (storage.exists(BackingStorage.DATA) && !isKept(storage)) {
            storage.prepareImage(copy.path());
            Origin sized = storage instanceof LogicalVolumes
                    ? origin.with(Origin.DEVICE_BYTES, Long.toString(storage.sizeBytes(BackingStorage.DATA)))
                    : origin;
            store.keep(copy.path(), root, sized, copy.volume().replaceFirst("^pvc-", ""));
        }
        copy.deleteRecord();
    }

    /** Erases a copy at once. It can be repeated after an interruption. */
    void erase(CopyDirectory copy, BackingStorage storage, Grounds grounds) throws IOException {
        storage.deleteMetadata();
        if (storage.exists(BackingStorage.DATA) && !isKept(storage)) {
            storage.eraseData(grounds);
        }
        copy.deleteRecord();
    }

    /** A logical volume keeps its name. */
    private boolean isKept(BackingStorage storage) throws IOException {
        return storage instanceof LogicalVolumes volumes
                && store.list().stream()
                        .flatMap(entry -> KeptLogicalVolume.of(entry, store).stream())
                        .anyMatch(kept -> kept.device().equals(volumes.device(BackingStorage.DATA)));
    }

    /** Returns the bytes that {@link #makeRoom} can free in a volume group, or for files if its name is empty. */
    long keptBytes(String group) throws IOException {
        return sizes(group).values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * Erases kept data, the oldest first, until these bytes are free. Erases nothing if that cannot succeed.
     *
     * @param claim needs the space. Its deleted volume stays, because a StatefulSet or a restore creates a new one at once
     * @throws IOException if only that volume is in the way
     */
    void makeRoom(String group, long bytes, String claim) throws IOException {
        if (bytes <= 0 || shortfall(group, bytes) <= 0) {
            return;
        }
        SequencedMap<KeptEntry, Long> sizes = sizes(group);
        List<KeptEntry> erasable = sizes.keySet().stream()
                .filter(entry -> !(entry.origin().isDeletedVolume()
                        && entry.origin().subject().equals(claim)))
                .toList();
        long missing = shortfall(group, bytes);
        if (!store.free(erasable, entry -> sizes.getOrDefault(entry, 0L), missing)
                && sizes.values().stream().mapToLong(Long::longValue).sum() >= missing) {
            throw new IOException(
                    "%d MiB more are needed, and the claim's deleted volume is kept; add space, or see k3s backup list --deleted to erase it"
                            .formatted(Math.ceilDiv(missing, 1 << 20)));
        }
    }

    private long shortfall(String group, long bytes) throws IOException {
        return bytes
                - (group.isEmpty()
                        ? BackingFiles.headroomBytes(root)
                        : LogicalVolumes.freeBytes().getOrDefault(group, 0L));
    }

    /** Returns the entries that take space there, the oldest first, except those that a restore is reading. */
    private SequencedMap<KeptEntry, Long> sizes(String group) throws IOException {
        SequencedMap<KeptEntry, Long> sizes = new LinkedHashMap<>();
        for (KeptEntry entry :
                store.list().stream().filter(each -> !store.isHeld(each)).toList()) {
            Optional<KeptLogicalVolume> volume = KeptLogicalVolume.of(entry, store);
            if (volume.isPresent() && volume.get().group().equals(group)) {
                sizes.put(entry, volume.get().bytes());
            } else if (volume.isEmpty()
                    && group.isEmpty()
                    && EntryUsage.device(entry.path().resolveSibling(".")) == EntryUsage.device(root)) {
                sizes.put(entry, EntryUsage.measured(entry).bytes());
            }
        }
        return sizes;
    }
}
