package io.kvorum.kubelet.eviction;

import io.kvorum.kubelet.eviction.Pressure.Level;
import io.kvorum.model.linux.FileSystemUsage;
import java.nio.file.Path;

/** Counts the inodes of a file system. Stateless. */
final class Inodes {
    private Inodes() {}

    /** Both numbers are zero for a missing directory, and for a file system without a fixed number of inodes. */
    static Level of(Path directory) {
        return FileSystemUsage.of(directory)
                .map(disk -> new Level(disk.freeInodes(), disk.totalInodes()))
                .orElse(new Level(0, 0));
    }
}
