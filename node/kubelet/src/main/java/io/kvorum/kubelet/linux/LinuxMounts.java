package io.kvorum.kubelet.linux;

import io.kvorum.model.linux.Libc;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** {@link Mounts} that uses mount(2) and umount2(2), and mount(8) for network file systems. Thread-safe. */
public final class LinuxMounts implements Mounts {
    private static final int MAX_OPTION_BYTES = 4096;
    private static final long MS_RDONLY = 1L;
    private static final long MS_BIND = 1L << 12;
    private static final long MS_REC = 1L << 14;
    private static final long MS_PRIVATE = 1L << 18;
    private static final long MS_SLAVE = 1L << 19;
    /** A mount from an unresponsive server is retried later. */
    private static final Duration LONGEST_MOUNT = Duration.ofMinutes(2);

    private static final int MNT_DETACH = 2;
    private static final int UMOUNT_NOFOLLOW = 8;
    private static final int ENOENT = 2;
    private static final int EINVAL = 22;

    @Override
    public void mountTmpfs(Path target, Tmpfs options) {
        // Kernels before 6.4 do not support noswap.
        int errno = options.swappable() ? EINVAL : mountTmpfs(target, options.text() + ",noswap");
        if (errno == EINVAL) {
            errno = mountTmpfs(target, options.text());
        }
        if (errno != 0) {
            throw new MountFailed("mounting a tmpfs", target, errno);
        }
    }

    private int mountTmpfs(Path target, String options) {
        return Libc.MOUNT.call("tmpfs", target.toString(), "tmpfs", 0L, options).errno();
    }

    @Override
    public void bind(Path source, Path target, boolean shared) {
        int errno = Libc.MOUNT
                .call(source.toString(), target.toString(), null, MS_BIND | MS_REC, null)
                .errno();
        if (errno == 0 && !shared) {
            errno = spread(target, MS_SLAVE);
        }
        if (errno != 0) {
            throw new MountFailed("mounting " + source, target, errno);
        }
    }

    @Override
    public void mountLayers(Path target, List<String> options) {
        String text = String.join(",", options);
        if (text.length() >= MAX_OPTION_BYTES) { // The kernel would truncate the options.
            throw new MountFailed("the image has too many layers to mount; rebuild it with fewer layers");
        }
        int errno = Libc.MOUNT
                .call("overlay", target.toString(), "overlay", MS_RDONLY, text)
                .errno();
        if (errno != 0) {
            throw new MountFailed("mounting the layers of an image", target, errno);
        }
    }

    @Override
    public void mountDisk(String kind, Path device, Path target, List<String> options) {
        mount(kind, device.toString(), target, options);
    }

    @Override
    public void mountShare(String kind, String source, Path target, List<String> options) {
        if (!hasHelper(kind)) {
            throw new MountFailed(
                    "cannot mount %s: mount.%s is not installed on this node; install nfs-common or nfs-utils"
                            .formatted(source, kind));
        }
        mount(kind, source, target, options);
    }

    /** Uses mount(8), which supports more options than the system call. */
    private static void mount(String kind, String source, Path target, List<String> options) {
        List<String> words = new ArrayList<>(List.of("mount", "-t", kind));
        if (!options.isEmpty()) {
            words.addAll(List.of("-o", String.join(",", options)));
        }
        words.addAll(List.of("--", source, target.toString()));
        try {
            new Command(words, "", LONGEST_MOUNT).runOrThrow();
        } catch (CommandFailed failure) {
            throw new MountFailed(String.valueOf(failure.getMessage()));
        }
    }

    private static boolean hasHelper(String kind) {
        return Stream.of("/sbin", "/usr/sbin")
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "mount." + kind)));
    }

    private int spread(Path target, long propagation) {
        return Libc.MOUNT
                .call(null, target.toString(), null, propagation | MS_REC, null)
                .errno();
    }

    @Override
    public List<Path> below(Path directory) {
        if (Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
            return List.of(); // saves reading a table that grows with the pods
        }
        try {
            // The table may contain names that are not UTF-8, and it lists mount points with symbolic links resolved.
            String table = new String(Files.readAllBytes(Path.of("/proc/self/mountinfo")), StandardCharsets.UTF_8);
            Path real = Files.exists(directory) ? directory.toRealPath() : directory;
            return MountTable.below(table, real).stream()
                    .map(point -> directory.resolve(real.relativize(point)))
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException("failed to read the mount table", failure);
        }
    }

    @Override
    public void unmount(Path target) {
        // Otherwise the unmount of submounts would propagate to the source.
        spread(target, MS_PRIVATE);
        int errno = Libc.UMOUNT2
                .call(target.toString(), MNT_DETACH | UMOUNT_NOFOLLOW)
                .errno();
        if (errno != 0 && errno != EINVAL && errno != ENOENT) {
            throw new MountFailed("unmounting", target, errno);
        }
    }
}
