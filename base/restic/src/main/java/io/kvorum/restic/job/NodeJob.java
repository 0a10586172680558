package io.kvorum.restic.job;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Work on some volumes of one node. The server polls the kubelet with the job's ID. The kubelet then fetches the job from {@link #PATH},
 * reaches the repositories through that route, and sends its {@link VolumeResult}s there. Only that node can use the ID.
 */
public record NodeJob(Kind kind, List<Item> items) {
    public static final String PATH = "/v1-k3s/backup-job";

    /** A node runs one backup and one job of the other kinds at a time. */
    public enum Kind {
        BACKUP,
        RESTORE,
        /** Deletes what a restore has left beside the volumes, including the data that it replaced. */
        CLEAN_UP
    }

    /** The action of a restore on a directory that is not empty. */
    public enum Existing {
        REJECT,
        KEEP,
        REPLACE
    }

    /** @param isShared true if the directory is on a file system that all nodes mount */
    public record Volume(
            String name, String namespace, String claim, String path, boolean isShared, long capacityBytes) {
        public String claimKey() {
            return namespace + "/" + claim;
        }
    }

    /**
     * @param id identifies the restore across repeated jobs
     * @param snapshot empty to create an empty directory
     */
    public record Restore(String id, String snapshot, long bytes, Existing existing) {}

    /** A volume and the password of its repository. */
    public record Item(
            Volume volume, String password, @Nullable Restore restore) {
        @Override
        public String toString() {
            return volume.name();
        }
    }
}
