package io.kvorum.kubelet.containerd;

import io.kvorum.files.Directories;
import io.kvorum.model.linux.Libc;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tests whether containerd's snapshotter can work on this host. A test that cannot run finds no failure. Needs root. Stateless. */
public final class SnapshotterTrial {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotterTrial.class);
    private static final int ENODEV = 19;
    private static final int EINVAL = 22;
    private static final int MNT_DETACH = 2;
    /** The snapshotters of every containerd. K3s's additional ones work only as proxy plugins. */
    private static final List<String> STANDARD = List.of("overlayfs", "native", "blockfile", "erofs");

    /** Snapshotters that require the file system of the same name. */
    private static final List<String> FILE_SYSTEMS = List.of("btrfs", "zfs");

    /** The plugins that a build of containerd may omit. */
    private static final List<String> OPTIONAL = List.of("btrfs", "zfs", "devmapper", "aufs");

    private SnapshotterTrial() {}

    /**
     * Checks that containerd can use the snapshotter. Without it, containerd would run no pods and report that only in its own log.
     *
     * @param configuration containerd's configuration
     * @param root containerd's data directory
     * @throws ContainerdUnavailable if containerd lacks the snapshotter, or the snapshotter cannot work in that directory
     */
    static void require(ContainerDefaults defaults, String configuration, Path root) throws IOException {
        String snapshotter = defaults.snapshotter();
        if (!STANDARD.contains(snapshotter)
                && !OPTIONAL.contains(snapshotter)
                && !defaults.isProxyPlugin(configuration)) {
            throw new ContainerdUnavailable(
                    ("the snapshotter %s is not built into this containerd; add it to proxy_plugins in "
                                    + "config.toml.tmpl, or remove --snapshotter")
                            .formatted(snapshotter));
        }
        if (FILE_SYSTEMS.contains(snapshotter)) {
            Path own = root.resolve("io.containerd.snapshotter.v1." + snapshotter);
            String found = Files.getFileStore(Files.exists(own) ? own : root).type();
            if (!found.equals(snapshotter)) {
                throw new ContainerdUnavailable(
                        ("the snapshotter %1$s needs a %1$s file system at %2$s, which is on %3$s; mount one there, or "
                                        + "remove --snapshotter")
                                .formatted(snapshotter, own, found));
            }
        }
    }

    /**
     * Returns the reason why no container can start, with the remedy.
     *
     * @param scratch a directory on the file system of containerd's data, which is created and removed
     */
    public static Optional<String> failure(String snapshotter, Path containerd, Path scratch) {
        try {
            if (snapshotter.equals(ContainerDefaults.USUAL.snapshotter())) {
                return overlayFailure(scratch);
            }
            return OPTIONAL.contains(snapshotter) && !hasPlugin(containerd, snapshotter)
                    ? Optional.of(
                            "%s has no %s snapshotter; use --container-runtime-endpoint with a containerd that has it, or --snapshotter=native"
                                    .formatted(containerd, snapshotter))
                    : Optional.empty();
        } catch (IOException | UncheckedIOException | CommandFailed failure) {
            LOG.atDebug().setCause(failure).log("failed to test the snapshotter");
            return Optional.empty();
        }
    }

    private static boolean hasPlugin(Path containerd, String snapshotter) {
        return Command.of(Duration.ofSeconds(30), containerd.toString(), "config", "default")
                .runOrThrow()
                .contains("io.containerd.snapshotter.v1." + snapshotter);
    }

    private static Optional<String> overlayFailure(Path scratch) throws IOException {
        if (scratch.toString().matches(".*[,:\\\\].*")) {
            throw new IOException("the mount options cannot contain the path " + scratch);
        }
        remove(scratch); // after a crash during an earlier test
        try {
            for (String name : List.of("lower1", "lower2", "upper", "work", "merged")) {
                Files.createDirectories(scratch.resolve(name));
            }
            String options =
                    "lowerdir=%1$s/lower2:%1$s/lower1,upperdir=%1$s/upper,workdir=%1$s/work".formatted(scratch);
            int errno = Libc.MOUNT
                    .call("overlay", scratch.resolve("merged").toString(), "overlay", 0L, options)
                    .errno();
            return errno == EINVAL || errno == ENODEV
                    ? Optional.of(
                            "overlayfs cannot be mounted in %s; put the data directory on ext4 or XFS, or use --snapshotter=native"
                                    .formatted(scratch.getParent()))
                    : Optional.empty();
        } finally {
            remove(scratch);
        }
    }

    private static void remove(Path scratch) throws IOException {
        if (Files.notExists(scratch)) {
            return;
        }
        Libc.UMOUNT2.call(scratch.resolve("merged").toString(), MNT_DETACH);
        Directories.delete(scratch);
    }
}
