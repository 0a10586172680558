package io.kvorum.drbd;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;

/** Preallocated files on loop devices. One thread at a time. */
record BackingFiles(Path directory) implements BackingStorage {
    private static final Path BLOCK = Path.of("/sys/block");

    /** Leaves a tenth of the disk, so that the kubelet evicts no pods. On a copy-on-write file system, preallocation reserves nothing. */
    static long freeBytes(Path directory) throws IOException {
        FileStore disk = Files.getFileStore(directory);
        return List.of("ext4", "xfs").contains(disk.type())
                ? Math.max(0, disk.getUsableSpace() - disk.getTotalSpace() / 10)
                : 0;
    }

    @Override
    public boolean exists(String part) {
        return !Files.notExists(directory.resolve(part));
    }

    @Override
    public void allocate(String part, long bytes) throws IOException {
        Path file = directory.resolve(part);
        long missing = bytes - (exists(part) ? Files.size(file) : 0);
        if (missing > 0) {
            if (part.equals(DATA) && missing > freeBytes(directory)) {
                throw new IOException("%d MiB more are needed in %s, which must keep 10 %% free"
                        .formatted(missing >> 20, directory.getParent()));
            }
            HostPrograms.run("fallocate", "-l", bytes, file);
        }
        Directories.sync(file);
        loopOf(part).ifPresent(loop -> HostPrograms.run("losetup", "--set-capacity", loop));
    }

    @Override
    public Path open(String part) throws IOException {
        Path loop = loopOf(part)
                .orElseGet(() -> Path.of(
                        HostPrograms.run("losetup", "--find", "--show", "--direct-io=on", directory.resolve(part))));
        // A discard would free the preallocated space.
        Files.writeString(
                BLOCK.resolve(loop.getFileName()).resolve("queue/discard_max_bytes"), "0", StandardOpenOption.WRITE);
        return loop;
    }

    @Override
    public void close(String part) throws IOException {
        loopOf(part).ifPresent(loop -> HostPrograms.run("losetup", "--detach", loop));
    }

    @Override
    public void rename(String part, String name) throws IOException {
        AtomicFile.publish(directory.resolve(part), directory.resolve(name));
    }

    @Override
    public void delete(String part) throws IOException {
        close(part);
        Files.deleteIfExists(directory.resolve(part));
    }

    @Override
    public boolean isZeroed() {
        return true;
    }

    private Optional<Path> loopOf(String part) throws IOException {
        String end = "/" + directory.getFileName() + "/" + part;
        return Directories.names(BLOCK).stream()
                .filter(name -> name.startsWith("loop") && backingFile(name).endsWith(end))
                .map(name -> Path.of("/dev", name))
                .findFirst();
    }

    private static String backingFile(String loop) {
        try {
            return Files.readString(BLOCK.resolve(loop).resolve("loop/backing_file"))
                    .strip()
                    .replace(" (deleted)", "");
        } catch (IOException _) {
            return "";
        }
    }
}
