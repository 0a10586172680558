package io.kvorum.files;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Keeps a node from writing to a directory whose disk is not mounted. A directory's disk is known from a record of an earlier use, from
 * {@code /etc/fstab} and mount units, or from a dangling link. The data directory's mount point is also recorded inside it, so that data
 * that was moved to another file system is recognized. Thread-safe.
 */
public final class DataMount {
    public static final DataMount OF_HOST = new DataMount(Path.of("/etc"), Path.of("/proc/self/mountinfo"));

    private static final String INSIDE = "agent/etc/data-mount";

    private final Path etc;
    private final Path mountInfo;
    private final Path dataRecord;
    private final Path otherRecords;

    /** The file system of a directory is not mounted. The message has the remedy. */
    public static final class NotMounted extends IOException {
        NotMounted(String message) {
            super(message);
        }
    }

    private record Entry(Path file, Path directory, Path mountPoint) {}

    DataMount(Path etc, Path mountInfo) {
        this.etc = etc;
        this.mountInfo = mountInfo;
        this.dataRecord = etc.resolve("rancher/node/data-mount");
        this.otherRecords = etc.resolve("rancher/node/data-mount.d");
    }

    /** Returns the directory in which a file is stored, which is elsewhere if the file is a link. */
    public static Path directoryOf(Path file) {
        Path absolute = file.toAbsolutePath();
        try {
            return absolute.resolveSibling(Files.readSymbolicLink(absolute)).resolveSibling("");
        } catch (IOException notALink) {
            return absolute.resolveSibling("");
        }
    }

    /** Returns the reason why nothing may be written to the directory, which need not exist. Changes no file. */
    public Optional<String> problem(Path directory) {
        return problem(directory.toAbsolutePath().normalize(), HostMounts.read(mountInfo));
    }

    /** Returns true if the path is on a network file system, or has one mounted below it. */
    public boolean reachesNetwork(Path path) {
        return HostMounts.read(mountInfo).reachesNetwork(path.toAbsolutePath());
    }

    /** Like {@link #problem}, for a configured directory. Records its mount point if there is no problem. */
    public Optional<String> check(Path directory) {
        Path path = directory.toAbsolutePath().normalize();
        HostMounts mounts = HostMounts.read(mountInfo);
        Optional<String> problem = problem(path, mounts);
        if (problem.isEmpty() && Files.isDirectory(otherRecords)) {
            Optional<Path> ofData = read(dataRecord).map(Entry::mountPoint);
            String name = UUID.nameUUIDFromBytes(path.toString().getBytes(StandardCharsets.UTF_8))
                    .toString();
            try {
                update(
                        otherRecords.resolve(name),
                        path,
                        mounts.mountPointOf(path).filter(point -> !ofData.equals(Optional.of(point))));
            } catch (UncheckedIOException _) {
                // A full disk or a read-only /etc must not stop the node. The next check tries again.
            }
        }
        return problem;
    }

    /** Like {@link #check}, before a write. */
    public void require(Path directory) throws NotMounted {
        Optional<String> problem = check(directory);
        if (problem.isPresent()) {
            throw new NotMounted(problem.get());
        }
    }

    /** Makes {@link #check} record mount points from now on. Only a starting node calls it, so that other programs leave no records. */
    public void enableRecords() throws IOException {
        // Other users must be able to reach the kubeconfig below it.
        Files.createDirectories(etc.resolve("rancher"));
        Directories.createPrivate(otherRecords);
    }

    /**
     * Records the mount point of the data directory. Call it when the node owns that directory.
     *
     * @throws IOException if a record cannot be written
     */
    public void save(Path dataDir) throws IOException {
        Path path = dataDir.toAbsolutePath().normalize();
        Optional<Path> present = HostMounts.read(mountInfo).mountPointOf(path);
        try {
            update(dataRecord, path, present);
            update(path.resolve(INSIDE), path, present);
            // Otherwise these records would stop a node whose files were all moved to another file system.
            for (Entry entry : records()) {
                if (!entry.file().equals(dataRecord) && present.equals(Optional.of(entry.mountPoint()))) {
                    AtomicFile.delete(entry.file());
                }
            }
        } catch (UncheckedIOException failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private Optional<String> problem(Path directory, HostMounts mounts) {
        HostMounts.Location location = mounts.locate(directory);
        String subject = directory
                + location.link()
                        .map(link -> ", behind the link %s to %s,".formatted(link.path(), link.target()))
                        .orElse("");
        String unmounted = subject + " is on a file system that is not mounted at ";
        return records().stream()
                .filter(entry -> directory.startsWith(entry.directory()))
                .filter(entry -> !mounts.isMounted(entry.mountPoint()) && !hasMoved(entry, mounts))
                .findFirst()
                .map(entry -> "%s%s. Mount it, and add it to /etc/fstab. To continue without its data, delete %s"
                        .formatted(unmounted, entry.mountPoint(), entry.file()))
                .or(() -> DeclaredMount.in(etc).stream()
                        .map(declared -> declared.at(mounts))
                        .filter(declared -> location.real().startsWith(declared.point()))
                        .filter(declared -> !mounts.isMounted(declared.point()) && declared.isEmpty())
                        .findFirst()
                        .map(declared -> "%s%s. Mount it. To continue without its data, remove it from %s"
                                .formatted(unmounted, declared.point(), declared.file())))
                .or(() -> location.link()
                        .filter(HostMounts.Link::isDangling)
                        .map(link ->
                                "%s has no file system: the link's target does not exist in %s. Mount its disk, or create the target"
                                        .formatted(subject, existingParent(link.target()))));
    }

    private boolean hasMoved(Entry entry, HostMounts mounts) {
        if (entry.file().equals(dataRecord)) {
            return names(entry.directory().resolve(INSIDE), entry.directory()).equals(Optional.of(entry.mountPoint()));
        }
        Path real = mounts.locate(entry.directory()).real();
        return !real.startsWith(entry.mountPoint()) && Files.isDirectory(real);
    }

    private static Path existingParent(Path path) {
        Path parent = path.getParent();
        return parent == null || Files.exists(path) ? path : existingParent(parent);
    }

    private List<Entry> records() {
        List<Entry> entries = new ArrayList<>(read(dataRecord).stream().toList());
        try {
            Directories.names(otherRecords).stream()
                    .filter(name -> !name.endsWith(".new"))
                    .forEach(name -> read(otherRecords.resolve(name)).ifPresent(entries::add));
        } catch (IOException _) {
            // Only root can read the records.
        }
        return entries;
    }

    private static Optional<Entry> read(Path file) {
        return ChecksummedFile.read(file)
                .map(text -> text.split("\n", 2))
                .filter(lines -> lines.length == 2)
                .map(lines -> new Entry(file, Path.of(lines[0]), Path.of(lines[1])));
    }

    private static Optional<Path> names(Path file, Path directory) {
        return read(file).filter(entry -> entry.directory().equals(directory)).map(Entry::mountPoint);
    }

    /** Synchronized, because two writes of one file would share their temporary file. */
    private synchronized void update(Path file, Path directory, Optional<Path> mountPoint) {
        if (!names(file, directory).equals(mountPoint)) {
            mountPoint.ifPresentOrElse(
                    point -> ChecksummedFile.write(file, directory + "\n" + point), () -> AtomicFile.delete(file));
        }
    }
}
