package io.kvorum.backups.repository;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.restic.job.VolumeResult;
import java.time.Instant;

/** A volume's entry in a {@link BackupManifest}. */
public record SavedVolume(LocalVolume source, String repository, String password, Instant time, VolumeResult result) {
    public String name() {
        return source.volume().name();
    }

    public String claim() {
        return source.volume().claimKey();
    }

    public boolean hasData() {
        return !result.snapshot().isEmpty();
    }

    /** Returns true if it has data, with the best consistency that the volume allows. */
    public boolean hasGoodData() {
        return isSaved() && (source.volume().isShared() || !result.consistency().equals(VolumeResult.LIVE));
    }

    /** Returns true if it has good data, or a live copy from a backup that was not allowed to freeze the pods. */
    public boolean isSaved() {
        return hasData() && (result.error().isEmpty() || !result.consistency().equals(VolumeResult.LIVE));
    }

    /** Returns the space that the volume needs in a target that was too full for it; 0 in any other case. */
    public long neededBytes() {
        return hasData() ? 0 : result.bytes();
    }

    public String snapshotFile() {
        return repository + "/snapshots/" + result.snapshot();
    }

    public SavedVolume with(VolumeResult other) {
        return new SavedVolume(source, repository, password, time, other);
    }

    public SavedVolume failed(String error) {
        return with(VolumeResult.of(name(), error));
    }

    @Override
    public String toString() {
        return name();
    }
}
