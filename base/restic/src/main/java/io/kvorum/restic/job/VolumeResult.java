package io.kvorum.restic.job;

import io.kvorum.restic.BackupFailed;
import org.jspecify.annotations.Nullable;

/**
 * The result of a job for one volume.
 *
 * @param snapshot the ID of the new restic snapshot, if any
 * @param consistency {@link #FROZEN}, {@link #HOOK}, {@link #UNUSED}, {@link #UNCHANGED} or {@link #LIVE}, if there is a snapshot
 * @param bytes the disk space that the volume uses; without a snapshot, the space that it needs if the target was too full
 * @param error empty on success; with a snapshot, the reason why it is not of one point in time
 * @param position of the saved directory; null if it was not recorded
 * @param action what a restore did with the data in the directory: {@link #KEPT}, {@link #REPLACED}, or {@link #NONE} if it had none
 */
public record VolumeResult(
        String volume,
        String snapshot,
        String consistency,
        long bytes,
        long freezeMillis,
        String error,
        @Nullable DataPosition position,
        String action) {
    public static final String FROZEN = "frozen";
    public static final String HOOK = "hook";
    public static final String UNUSED = "unused";
    public static final String UNCHANGED = "unchanged";
    public static final String LIVE = "live";
    public static final String KEPT = "kept";
    public static final String REPLACED = "replaced";
    public static final String NONE = "none";

    /** Validates the fields, because a node writes them. */
    public VolumeResult {
        if (!snapshot.matches("([0-9a-f]{64})?")
                || !consistency.matches("[a-z]{0,20}")
                || !action.matches("[a-z]{0,20}")
                || bytes < 0
                || snapshot.isEmpty() != consistency.isEmpty()) {
            throw new IllegalArgumentException("invalid result");
        }
        error = BackupFailed.oneLine(error);
    }

    /** A result without a snapshot. */
    public static VolumeResult of(String volume, String error) {
        return failed(volume, error, 0);
    }

    public static VolumeResult failed(String volume, String error, long neededBytes) {
        return new VolumeResult(volume, "", "", neededBytes, 0, error, null, "");
    }

    /** The result of a restore or clean-up that has succeeded. */
    public static VolumeResult done(String volume, String action) {
        return new VolumeResult(volume, "", "", 0, 0, "", null, action);
    }

    public VolumeResult withSnapshot(String id) {
        return new VolumeResult(volume, id, consistency, bytes, freezeMillis, error, position, action);
    }

    public VolumeResult withError(String reason) {
        return new VolumeResult(volume, snapshot, consistency, bytes, freezeMillis, reason, position, action);
    }
}
