package io.kvorum.backups.storage;

import io.kvorum.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;

/**
 * Finds the drives behind a directory, through partitions, LVM, encryption and software RAID. Thread-safe.
 *
 * @param sys the mount point of sysfs
 */
record BlockDevices(Path sys) {
    static final BlockDevices OF_HOST = new BlockDevices(Path.of("/sys"));

    /** Returns true if the failure of one drive can destroy both directories. For a missing one, its nearest parent counts. */
    boolean areShared(Path first, Path second) throws IOException {
        return !Collections.disjoint(drivesOf(first), drivesOf(second));
    }

    private Set<String> drivesOf(Path directory) throws IOException {
        Path existing = directory;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        long device = (Long) Files.getAttribute(existing, "unix:dev");
        return drivesOf(
                "%d:%d".formatted((device >> 8) & 0xfff, (device & 0xff) | ((device >> 12) & 0xfff00)),
                Files.getFileStore(existing).name());
    }

    /** @param source of the mount; it identifies the device of a btrfs, whose subvolumes have numbers of their own */
    Set<String> drivesOf(String number, String source) throws IOException {
        Path device = sys.resolve("dev/block").resolve(number);
        if (!Files.exists(device) && source.startsWith("/dev/")) {
            Path node = Files.exists(Path.of(source)) ? Path.of(source).toRealPath() : Path.of(source);
            device = sys.resolve("class/block").resolve(String.valueOf(node.getFileName()));
        }
        return Files.exists(device) ? below(device.toRealPath()) : Set.of(number);
    }

    private static Set<String> below(Path device) throws IOException {
        Path whole =
                Files.exists(device.resolve("partition")) ? device.resolve("..").normalize() : device;
        Set<String> drives = new HashSet<>();
        for (String name : Directories.names(whole.resolve("slaves"))) {
            drives.addAll(below(whole.resolve("slaves").resolve(name).toRealPath()));
        }
        return drives.isEmpty() ? Set.of(String.valueOf(whole.getFileName())) : drives;
    }
}
