package io.kvorum.volumebackup;

import io.kvorum.restic.job.VolumeResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** A volume's directory, as identified at the start of its backup. */
record SavedDirectory(Path path, Object fileKey) {
    static SavedDirectory of(Path path) throws IOException {
        return new SavedDirectory(
                path,
                Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                        .fileKey());
    }

    /** Returns a result without data if the directory has vanished, because the copy may then lack any part of it. */
    VolumeResult confirmed(VolumeResult result) {
        return hasVanished()
                ? VolumeResult.of(result.volume(), "its directory was deleted or replaced during the backup")
                : result;
    }

    private boolean hasVanished() {
        try {
            return !equals(of(path));
        } catch (IOException e) { // If the disk has failed, the copy may be the last one.
            return e instanceof NoSuchFileException;
        }
    }
}
