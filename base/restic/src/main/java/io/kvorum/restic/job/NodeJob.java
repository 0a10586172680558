package io.kvorum.restic.job;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Work on some volumes of one node. The server polls the kubelet with the job's ID. The kubelet then fetches the job from {@link #PATH},
 * reaches the repositories through that route, and sends its {@link VolumeResult}s there. Only that node can use the ID.
 *
 * @param limitSeconds the time after which the node ends a backup
 */
public record NodeJob(Kind kind, List<Item> items, long limitSeconds) {
    public static final String PATH = "/v1-k3s/backup-job";

    /** The query parameter of results that further ones follow. */
    public static final String PARTIAL = "partial";

    /** A node runs one backup and one job of the other kinds at a time. */
    public enum Kind {
        BACKUP,
        RESTORE,
        /** Deletes what a restore has left beside the volumes, and sets the replaced data aside. */
        CLEAN_UP,
        /** Reports {@link VolumeResult#KEPT} for each directory that has data. */
        INSPECT,
        /** Hands the directory of a volume that has moved to another node to the kept data. */
        SET_ASIDE
    }

    /** The action of a restore on a directory that is not empty. */
    public enum Existing {
        REJECT,
        KEEP,
        REPLACE
    }

    /**
     * @param isShared true if the directory is on a file system that all nodes mount
     * @param isStatic true if an administrator has created the directory, so that it is in no storage path
     */
    public record Volume(
            String name,
            String namespace,
            String claim,
            String path,
            boolean isShared,
            long capacityBytes,
            boolean isStatic) {
        public String claimKey() {
            return namespace + "/" + claim;
        }
    }

    /**
     * @param id identifies the restore across repeated jobs
     * @param snapshot empty to create an empty directory
     * @param saved if not null, {@link Existing#KEEP} replaces a directory that does not continue this position
     * @param isOfSite true for the restore of a site, whose host may have a directory from another restore
     * @param kept the path of the kept data to restore instead of a snapshot; empty otherwise
     * @param replacedOrigin identifies the data that the restore replaces, which relates that data to its backups; empty if unknown
     */
    public record Restore(
            String id,
            String snapshot,
            long bytes,
            Existing existing,
            @Nullable DataPosition saved,
            boolean isOfSite,
            String kept,
            String replacedOrigin) {
        /** Returns true if a directory at this position has the saved data or its continuation. */
        public boolean isContinuedBy(Optional<DataPosition> position) {
            return saved == null
                    || position.filter(found -> found.continues(saved)).isPresent();
        }
    }

    /**
     * A volume and the password of its repository.
     *
     * @param freezeWithinSeconds the time from the start of a backup in which it may freeze the volume's pods and run their hooks; null
     *     for no limit
     */
    public record Item(
            Volume volume,
            String password,
            @Nullable Restore restore,
            @Nullable Long freezeWithinSeconds) {
        public Item(Volume volume, String password, @Nullable Restore restore) {
            this(volume, password, restore, null);
        }

        @Override
        public String toString() {
            return volume.name();
        }
    }
}
