package io.kvorum.kubelet.containerd;

import io.kvorum.files.Directories;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.image.ImageSync;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Detects and repairs damage to containerd's files. Used only by the thread that launches containerd, while containerd is not running. */
final class ContainerdData {
    private static final Logger LOG = LoggerFactory.getLogger(ContainerdData.class);
    private static final String SNAPSHOTTER = "io.containerd.snapshotter.v1.";
    /** The snapshotters that store each snapshot in the directory {@code snapshots}. */
    private static final Set<String> DIRECTORY_SNAPSHOTTERS = Set.of(SNAPSHOTTER + "overlayfs", SNAPSHOTTER + "native");

    private static final Pattern SNAPSHOT_ID = Pattern.compile("\\d{1,18}");

    private static final String START_LINE = "msg=\"starting containerd\"";
    private static final int LOG_TAIL_BYTES = 1 << 20;

    /** A crash, and the stack of the first goroutine, which is the one that failed. */
    private static final Pattern CRASH = Pattern.compile(
            "(?ms)^(?:panic: |fatal error: (?:unexpected signal|fault)).*?^goroutine (.*?)(?:\n\n|\\z)");

    /** A function of a module, unlike one of Go's standard library. */
    private static final Pattern FRAME = Pattern.compile("(?m)^[a-z0-9.-]+[.][a-z]+/.*");

    /** A reset stops all containers, so it must not repeat if the disk keeps causing the crash. */
    private static final long RESET_PAUSE_NANOS = Duration.ofHours(1).toNanos();

    private final NodePaths paths;
    private final Path root;
    private final Path snapshotter;
    private final Blobs blobs;
    private long nextResetNanos = System.nanoTime();

    ContainerdData(NodePaths paths, String snapshotter) {
        this.paths = paths;
        this.root = paths.containerdRoot();
        this.snapshotter = root.resolve(SNAPSHOTTER + snapshotter);
        this.blobs = Blobs.of(paths);
    }

    Path database() {
        return root.resolve("io.containerd.metadata.v1.bolt/meta.db");
    }

    /** @param removeContainers stops all containers, which containerd cannot find without its databases */
    void repair(Runnable removeContainers) throws IOException {
        setDamagedBlobsAside();
        Path layers = snapshotter.resolve("metadata.db");
        if (hasCrashedContainerd()) {
            nextResetNanos = System.nanoTime() + RESET_PAUSE_NANOS;
            reset(database(), removeContainers);
            setAside(paths.containerdLog()); // Otherwise the next boot might find the same crash.
        } else if (isDamaged(database(), blobs.directory())) {
            reset(database(), removeContainers);
        } else if (isDamaged(layers, snapshotter.resolve("snapshots")) || hasLostAllSnapshots(layers)) {
            reset(layers, removeContainers);
        } else {
            removeUnrecordedSnapshot(layers);
        }
    }

    /** Returns true if the last containerd crashed in its database library, which is how damage to an inner page shows. */
    boolean hasCrashedContainerd() {
        try (InputStream in = Files.newInputStream(paths.containerdLog())) {
            in.skipNBytes(Math.max(0, Files.size(paths.containerdLog()) - LOG_TAIL_BYTES));
            String log = new String(in.readNBytes(LOG_TAIL_BYTES), StandardCharsets.ISO_8859_1);
            Matcher crash = CRASH.matcher(log.substring(Math.max(0, log.lastIndexOf(START_LINE))));
            return crash.find()
                    && FRAME.matcher(crash.group(1))
                            .results()
                            .limit(1)
                            .anyMatch(frame -> frame.group().contains("go.etcd.io/bbolt"))
                    && System.nanoTime() - nextResetNanos >= 0;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * The snapshotter creates a snapshot's directory before it commits the ID. After a crash in between, it assigns that ID again, and
     * every new container and image layer fails because the directory exists.
     */
    private void removeUnrecordedSnapshot(Path layers) throws IOException {
        Path snapshots = snapshotter.resolve("snapshots");
        long highestId = Directories.names(snapshots).stream()
                .filter(SNAPSHOT_ID.asMatchPredicate())
                .mapToLong(Long::parseLong)
                .max()
                .orElse(0);
        if (highestId > 0 && highestId == BoltFile.sequence(layers, "v1", "snapshots") + 1) {
            Path directory = snapshots.resolve(Long.toString(highestId));
            LOG.atWarn()
                    .addKeyValue("directory", directory)
                    .log("removing a snapshot that containerd did not finish creating");
            Directories.delete(directory);
        }
    }

    /** containerd never verifies or replaces a blob that exists. {@link ImageRepair} handles missing ones. */
    private void setDamagedBlobsAside() {
        try {
            for (String digest : blobs.digests()) {
                if (blobs.isDamaged(digest)) {
                    LOG.atWarn().addKeyValue("file", blobs.file(digest)).log("setting a damaged image blob aside");
                    setAside(blobs.file(digest));
                }
            }
        } catch (IOException failure) {
            LOG.atWarn().setCause(failure).log("failed to verify the image blobs");
        }
    }

    /** containerd takes a missing or empty database for a new one, and then deletes the data as garbage. */
    private static boolean isDamaged(Path database, Path data) throws IOException {
        return (Files.notExists(database) || Files.size(database) == 0)
                ? !Directories.names(data).isEmpty()
                : !BoltFile.isIntact(database);
    }

    /** containerd never notices that an administrator has deleted them. If it has removed them all itself, a reset loses nothing. */
    private boolean hasLostAllSnapshots(Path layers) throws IOException {
        return DIRECTORY_SNAPSHOTTERS.contains(snapshotter.getFileName().toString())
                && Directories.names(snapshotter.resolve("snapshots")).isEmpty()
                && Files.exists(layers)
                && Files.size(layers) > 0
                && BoltFile.sequence(layers, "v1", "snapshots") > 0;
    }

    /** Removes the database first and the blobs last, so that an interrupted reset is detected as damage and repeated. */
    private void reset(Path damaged, Runnable removeContainers) throws IOException {
        LOG.atWarn()
                .addKeyValue("file", damaged)
                .log("a database of containerd is damaged; restoring the images and recreating this node's containers");
        new RetainedImages(paths).retain(ImageNamesFile.of(paths).read(), blobs.digests());
        removeContainers.run();
        ImageSync.begin(root.resolve(ImageSync.FILE));
        setAside(database());
        for (String name : Directories.names(root)) {
            if (name.startsWith(SNAPSHOTTER) || name.equals("io.containerd.grpc.v1.cri")) {
                empty(root.resolve(name));
            }
        }
        empty(root.resolve(Blobs.PLUGIN));
    }

    /** Keeps the directory, which may be a mount point. */
    private static void empty(Path directory) throws IOException {
        for (String name : Directories.names(directory)) {
            Directories.delete(directory.resolve(name));
            Directories.sync(directory);
        }
    }

    private void setAside(Path file) throws IOException {
        if (Files.exists(file)) {
            Path directory = root.resolve("damaged");
            Directories.createPrivate(directory);
            Files.move(file, directory.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            Directories.sync(directory);
        }
    }
}
