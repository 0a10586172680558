package io.kvorum.backups.repository;

import io.kvorum.backups.storage.DiskShare;
import io.kvorum.backups.storage.Location;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Subtree;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Divides the space of one location among the nodes, and among the namespaces, for one backup. A party may exceed its equal share, but
 * then leaves each other party enough to save its data again. Thread-safe.
 */
public final class SpaceShares {
    /** The part of all space that is kept for a party that has stored little so far. */
    private static final int SMALL_PART = 20;

    private static final int BLOCK_BYTES = 4096;

    private final Map<String, Long> byNode = new HashMap<>();
    private final Map<String, Long> byNamespace = new HashMap<>();
    private long freeBytes;

    SpaceShares(long freeBytes) {
        this.freeBytes = freeBytes;
    }

    /** Lists the repositories of these volumes, unless the space is unknown or one party has it all. */
    public static SpaceShares of(Location location, List<SavedVolume> volumes) throws IOException {
        var shares = new SpaceShares(location.freeBytes());
        if (location.freeBytes() > 0
                && volumes.stream()
                                .map(each -> List.of(each.source().node(), namespace(each)))
                                .distinct()
                                .count()
                        > 1) {
            for (SavedVolume volume : volumes) {
                shares.add(
                        volume.source().node(),
                        namespace(volume),
                        location.repository(volume.repository()).list("data").stream()
                                .mapToLong(RepositoryFiles.Entry::size)
                                .sum());
            }
        }
        return shares;
    }

    /** Returns files that reject an upload beyond the share of this volume's node or namespace. */
    public RepositoryFiles limit(RepositoryFiles files, SavedVolume volume) {
        return new Subtree(files, "") {
            @Override
            public void write(String name, long length, InputStream content) throws IOException {
                charge(volume.source().node(), namespace(volume), length);
                super.write(name, length, content);
            }
        };
    }

    /**
     * Like {@link #limit(RepositoryFiles, SavedVolume)}, but on a server's own disk, it also applies the {@link DiskShare}, and measures a
     * volume that does not fit.
     *
     * @throws BackupFailed if the volume is known not to fit
     */
    public RepositoryFiles limit(RepositoryFiles files, SavedVolume volume, Location location, Shortages shortages) {
        return location.share() == null
                ? limit(files, volume)
                : new MeasuredUploads(files, volume, location, this, shortages);
    }

    synchronized boolean tryCharge(SavedVolume volume, long bytes) {
        boolean fits = Math.max(bytes, BLOCK_BYTES) + reservedForOthers(volume, bytes) <= freeBytes;
        if (fits) {
            charge(volume.source().node(), namespace(volume), bytes);
        }
        return fits;
    }

    /** Returns the space that must remain free if the volume adds these bytes. */
    synchronized long reservedForOthers(SavedVolume volume, long bytes) {
        long blocks = Math.max(bytes, BLOCK_BYTES);
        return Math.max(kept(byNode, volume.source().node(), blocks), kept(byNamespace, namespace(volume), blocks));
    }

    synchronized void add(String node, String namespace, long bytes) {
        byNode.merge(node, bytes, Long::sum);
        byNamespace.merge(namespace, bytes, Long::sum);
    }

    synchronized void charge(String node, String namespace, long bytes) {
        long blocks = Math.max(bytes, BLOCK_BYTES);
        require(byNode, node, "node", blocks);
        require(byNamespace, namespace, "namespace", blocks);
        add(node, namespace, blocks);
        freeBytes -= blocks;
    }

    private void require(Map<String, Long> used, String party, String kind, long bytes) {
        long kept = kept(used, party, bytes);
        if (kept > 0 && freeBytes - bytes < kept) {
            throw new BackupFailed(
                    "the target is too full: the %s %s has used its share, and the last %d MiB are kept for the others"
                            .formatted(kind, party, kept >> 20));
        }
    }

    private long kept(Map<String, Long> used, String party, long bytes) {
        if (used.size() < 2) {
            return 0;
        }
        long total =
                freeBytes + used.values().stream().mapToLong(Long::longValue).sum();
        long share = total / used.size();
        return used.getOrDefault(party, 0L) + bytes <= share
                ? 0
                : used.entrySet().stream()
                        .filter(other -> !other.getKey().equals(party))
                        .mapToLong(other ->
                                Math.clamp(share - other.getValue(), 0, Math.max(other.getValue(), total / SMALL_PART)))
                        .sum();
    }

    private static String namespace(SavedVolume volume) {
        return volume.source().volume().namespace();
    }
}
