package io.kvorum.drbd;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.nodestate.replaced.Erasure;
import io.kvorum.nodestate.replaced.Grounds;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Preallocated files on loop devices. One thread at a time. */
record BackingFiles(Path directory) implements BackingStorage {
    private static final Logger LOG = LoggerFactory.getLogger(BackingFiles.class);
    private static final Duration TRIM_LIMIT = Duration.ofMinutes(4);
    private static final Path BLOCK = Path.of("/sys/block");

    /** Leaves a tenth of the disk, so that the kubelet evicts no pods. On a copy-on-write file system, preallocation reserves nothing. */
    static long freeBytes(Path directory) throws IOException {
        return Math.max(0, headroomBytes(directory));
    }

    /** Like {@link #freeBytes}, but negative if less than a tenth is free. */
    static long headroomBytes(Path directory) throws IOException {
        FileStore disk = Files.getFileStore(directory);
        return List.of("ext4", "xfs").contains(disk.type())
                ? disk.getUsableSpace() - disk.getTotalSpace() / 10
                : -disk.getTotalSpace();
    }

    @Override
    public boolean exists(String part) {
        return !Files.notExists(directory.resolve(part));
    }

    @Override
    public void allocate(String part, long bytes) throws IOException {
        Path file = directory.resolve(part);
        long missing = bytes - sizeBytes(part);
        if (missing > 0) {
            if (part.equals(DATA) && missing > freeBytes(directory)) {
                throw new IOException("%d MiB more are needed in %s, which must keep 10 %% free"
                        .formatted(missing >> 20, directory.getParent()));
            }
            HostPrograms.run("fallocate", "-l", bytes, file);
        }
        Directories.sync(file);
        find(part).ifPresent(loop -> HostPrograms.run("losetup", "--set-capacity", loop));
    }

    @Override
    public Path open(String part) throws IOException {
        Path loop = find(part)
                .orElseGet(() -> Path.of(
                        HostPrograms.run("losetup", "--find", "--show", "--direct-io=on", directory.resolve(part))));
        // A discard would free the preallocated space.
        Files.writeString(
                BLOCK.resolve(loop.getFileName()).resolve("queue/discard_max_bytes"), "0", StandardOpenOption.WRITE);
        return loop;
    }

    @Override
    public void close(String part) throws IOException {
        find(part).ifPresent(loop -> HostPrograms.run("losetup", "--detach", loop));
    }

    @Override
    public void rename(String part, String name) throws IOException {
        AtomicFile.publish(directory.resolve(part), directory.resolve(name));
    }

    @Override
    public long sizeBytes(String part) throws IOException {
        return exists(part) ? Files.size(directory.resolve(part)) : 0;
    }

    @Override
    public void deleteMetadata() throws IOException {
        for (String part : List.of(METADATA, NEW_METADATA)) {
            close(part);
            if (Files.deleteIfExists(directory.resolve(part))) {
                Directories.sync(directory);
            }
        }
    }

    @Override
    public void eraseData(Grounds grounds) throws IOException {
        close(DATA);
        Erasure.erase(directory.resolve(DATA), grounds);
    }

    /** Replays the journal and frees the unused blocks, so that the image takes only the space of its files. A failure costs only space. */
    @Override
    public void prepareImage(Path copy) throws IOException {
        close(DATA);
        Path image = directory.resolve(DATA);
        try {
            // The lock excludes a check that has outlasted the previous process.
            var _ = Command.of(
                            TRIM_LIMIT,
                            "flock",
                            "--no-fork",
                            image.toString(),
                            "e2fsck",
                            "-pf",
                            "-E",
                            "discard",
                            image.toString())
                    .run();
        } catch (CommandFailed e) {
            LOG.atDebug().setCause(e).log("failed to free the unused blocks of a copy");
        }
        Directories.sync(image);
    }

    @Override
    public boolean isZeroed() {
        return true;
    }

    @Override
    public Optional<Path> find(String part) throws IOException {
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
