package io.kvorum.backups.storage;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.DataMount;
import io.kvorum.files.Directories;
import io.kvorum.model.linux.DiskThresholds;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.DiskCalls;
import io.kvorum.restic.DiskReserve;
import io.kvorum.restic.RepositoryFiles;
import java.io.ByteArrayInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/** Repository files in a directory of this host. Thread-safe. */
public final class DirectoryFiles implements RepositoryFiles {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration TRANSFER_LIMIT = Duration.ofMinutes(30);
    private static final String PARTIAL = "partial";

    private final Path root;
    private final List<Path> otherFileSystems;
    private final BandwidthLimit bandwidth;
    private final DiskThresholds thresholds;
    private final DiskCalls disk = new DiskCalls();

    /** @param otherFileSystems directories whose file systems the root must not be on. If there are none, a missing root is created. */
    public DirectoryFiles(Path root, List<Path> otherFileSystems, BandwidthLimit bandwidth) {
        this(root, otherFileSystems, bandwidth, DiskThresholds.DEFAULT);
    }

    /** Creates a directory on a disk that the kubelet watches. */
    DirectoryFiles(Path root, List<Path> otherFileSystems, BandwidthLimit bandwidth, DiskThresholds thresholds) {
        this.thresholds = thresholds;
        this.root = root;
        this.otherFileSystems = otherFileSystems;
        this.bandwidth = bandwidth;
    }

    /**
     * Returns the reason why nothing can be written; empty if there is none.
     *
     * @param cleansUp true to also delete the files of interrupted writes
     */
    String check(boolean cleansUp) throws IOException {
        return disk.call(LIMIT, () -> {
            File[] partial = root.resolve(PARTIAL).toFile().listFiles((_, name) -> name.endsWith(".kvorum-part"));
            for (File file : partial == null || !cleansUp ? new File[0] : partial) {
                var _ = Math.abs(System.currentTimeMillis() - file.lastModified()) > TRANSFER_LIMIT.toMillis()
                        && file.delete();
            }
            return mountProblem();
        });
    }

    long freeBytes() throws IOException {
        return disk.call(LIMIT, () -> DiskReserve.STANDARD.availableBytes(root));
    }

    DiskShare share(DiskShare.Rules rules) throws IOException {
        return disk.call(LIMIT, () -> {
            File existing = root.toFile();
            while (!existing.exists()) {
                existing = existing.getParentFile();
            }
            return rules.apply(usedBytes(root.toFile()), existing.getUsableSpace(), existing.getTotalSpace());
        });
    }

    /** Tolerates files that vanish meanwhile. */
    private static long usedBytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(DirectoryFiles::usedBytes).sum();
    }

    boolean isApartFrom(String directory) throws IOException {
        return disk.call(
                LIMIT, () -> !BlockDevices.OF_HOST.areShared(root, Path.of("/").resolve(directory)));
    }

    @Override
    public OptionalLong size(String name) throws IOException {
        return disk.call(
                LIMIT,
                () -> Files.notExists(root.resolve(name))
                        ? OptionalLong.empty()
                        : OptionalLong.of(Files.size(root.resolve(name))));
    }

    @Override
    public void read(String name, Span span, Sink sink) throws IOException {
        disk.call(TRANSFER_LIMIT, () -> {
            try (FileChannel file = FileChannel.open(root.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                sink.accept(
                        Math.clamp(file.size() - span.offset(), 0, span.length()),
                        Channels.newInputStream(file.position(span.offset())));
            }
            return name;
        });
    }

    @Override
    public void write(String name, long length, InputStream content) throws IOException {
        disk.call(TRANSFER_LIMIT, () -> {
            String problem = mountProblem();
            if (!problem.isEmpty()) {
                throw new BackupFailed(problem);
            }
            Directories.createPrivate(root.resolve(PARTIAL));
            // When volumes have filled the disk, the manifest and a prune still succeed.
            (name.matches("volumes/[^/]+/data/.*") ? DiskReserve.STANDARD : DiskReserve.REDUCED)
                    .above(thresholds)
                    .require(root, length);
            if (!Files.exists(root.resolve(name))) {
                create(root.resolve(name), length, content);
            }
            return name;
        });
    }

    /** Returns false if the directory is not mounted. */
    boolean replace(String name, byte[] content) throws IOException {
        return disk.call(LIMIT, () -> {
            if (!mountProblem().isEmpty()) {
                return false;
            }
            Directories.createPrivate(root.resolve(PARTIAL));
            create(root.resolve(name), content.length, new ByteArrayInputStream(content));
            return true;
        });
    }

    private void create(Path file, long length, InputStream content) throws IOException {
        Path partial = root.resolve(PARTIAL).resolve(UUID.randomUUID() + ".kvorum-part");
        try {
            try (OutputStream out = Files.newOutputStream(partial, StandardOpenOption.CREATE_NEW)) {
                RepositoryFiles.copy(bandwidth.applyTo(content), out, length);
            }
            Directories.createPrivate(Objects.requireNonNull(file.getParent()));
            AtomicFile.publish(partial, file);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    /** Syncs the directory, because restic relies on the order of its deletions. Removes empty parents, as in a bucket. */
    @Override
    public void delete(String name) throws IOException {
        disk.call(LIMIT, () -> {
            Path file = root.resolve(name);
            AtomicFile.delete(file);
            Path parent = file.getParent();
            while (!name.contains("/locks/")
                    && parent != null
                    && !parent.equals(root)
                    && parent.toFile().delete()) {
                parent = parent.getParent();
            }
            return name;
        });
    }

    @Override
    public List<Entry> list(String directory) throws IOException {
        return disk.call(LIMIT, () -> {
            var entries = new Listing(directory);
            if (!Files.notExists(root.resolve(directory))) {
                try (Stream<Path> files =
                        Files.find(root.resolve(directory), 2, (_, attributes) -> attributes.isRegularFile())) {
                    for (Iterator<Path> each = files.iterator(); each.hasNext(); ) {
                        Path file = each.next();
                        entries.add(file.getFileName().toString(), Files.size(file));
                    }
                }
            }
            return entries.entries();
        });
    }

    @Override
    public List<String> directories(String directory) throws IOException {
        return disk.call(
                LIMIT,
                () -> Files.notExists(root.resolve(directory))
                        ? List.of()
                        : Directories.names(root.resolve(directory)));
    }

    private String mountProblem() throws IOException {
        for (Path other : otherFileSystems) {
            // The dot makes an automounter mount the directory.
            if (!Files.isDirectory(root)
                    || Files.getAttribute(root.resolve("."), "unix:dev").equals(Files.getAttribute(other, "unix:dev"))
                    || isOnHostStorage(other)) {
                return "%s is not mounted; it must be an existing directory on a separate disk or share"
                        .formatted(root);
            }
        }
        return DataMount.OF_HOST.check(root).orElse("");
    }

    /** A missing mount can also leave the directory in a tmpfs such as /run, or in another subvolume of the host's btrfs. */
    private boolean isOnHostStorage(Path other) throws IOException {
        FileStore store = Files.getFileStore(root);
        return switch (store.type()) {
            case "tmpfs", "ramfs" ->
                Files.getAttribute(root.resolve("."), "unix:dev")
                        .equals(Files.getAttribute(root.resolve(".."), "unix:dev"));
            case "btrfs" -> store.name().equals(Files.getFileStore(other).name());
            default -> false;
        };
    }
}
