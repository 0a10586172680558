package io.kvorum.server.host;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.kubelet.linux.LinuxMounts;
import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from starting with an empty or outdated data directory while its disk is not mounted. The mount point is recorded outside
 * the data directory, and inside it, so that data that was moved to another file system is recognized. Used by one thread at a time.
 */
public final class DataMount {
    private static final Logger LOG = LoggerFactory.getLogger(DataMount.class);
    private static final Path RECORD = Path.of("/etc/rancher/node/data-mount");

    private final Path dataDir;
    private final Path outside;
    private final Path inside;
    private final Predicate<Path> isMountPoint;

    public DataMount(Path dataDir) {
        this(dataDir, RECORD, path -> new LinuxMounts().below(path).contains(path));
    }

    DataMount(Path dataDir, Path outside, Predicate<Path> isMountPoint) {
        this.dataDir = dataDir.toAbsolutePath().normalize();
        this.outside = outside;
        this.inside = dataDir.resolve("agent/etc/data-mount");
        this.isMountPoint = isMountPoint;
    }

    /** @throws OperatorError if the file system that had the data directory is not mounted */
    public void rejectUnmounted() {
        Optional<Path> missing = recorded(outside).filter(isMountPoint.negate());
        if (missing.isPresent() && !missing.equals(recorded(inside))) {
            throw new OperatorError(
                    ("the data directory %s is on a file system that is not mounted at %s. Mount it, and add it to /etc/fstab."
                                    + " To start without its data, delete %s")
                            .formatted(dataDir, missing.get(), outside));
        }
    }

    private Optional<Path> recorded(Path file) {
        String prefix = dataDir + "\n";
        return ChecksummedFile.read(file)
                .filter(text -> text.startsWith(prefix))
                .map(text -> Path.of(text.substring(prefix.length())));
    }

    /** Call it when the node owns the data directory. A full disk or a read-only /etc must not stop the node. */
    public void save() {
        try {
            Optional<Path> present = Stream.iterate(dataDir.toRealPath(), Objects::nonNull, Path::getParent)
                    .filter(path -> path.getParent() != null)
                    .filter(isMountPoint)
                    .findFirst();
            update(outside, present);
            update(inside, present);
        } catch (IOException | UncheckedIOException failure) {
            LOG.atWarn()
                    .addKeyValue("file", outside)
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to record the mount point of the data directory");
        }
    }

    private void update(Path file, Optional<Path> mountPoint) {
        if (!recorded(file).equals(mountPoint)) {
            mountPoint.ifPresentOrElse(
                    path -> ChecksummedFile.write(file, dataDir + "\n" + path), () -> AtomicFile.delete(file));
        }
    }
}
