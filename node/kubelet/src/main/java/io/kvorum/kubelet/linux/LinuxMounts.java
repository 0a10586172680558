package io.kvorum.kubelet.linux;

import io.kvorum.network.Command;
import io.kvorum.network.CommandFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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
    private static final StructLayout CALL_STATE = Linker.Option.captureStateLayout();
    private static final VarHandle ERRNO = CALL_STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));

    private final MethodHandle mount;
    private final MethodHandle umount;

    @SuppressWarnings("restricted")
    public LinuxMounts() {
        Linker linker = Linker.nativeLinker();
        Linker.Option errno = Linker.Option.captureCallState("errno");
        mount = linker.downcallHandle(
                linker.defaultLookup().find("mount").orElseThrow(),
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT,
                        ValueLayout.ADDRESS,
                        ValueLayout.ADDRESS,
                        ValueLayout.ADDRESS,
                        ValueLayout.JAVA_LONG,
                        ValueLayout.ADDRESS),
                errno);
        umount = linker.downcallHandle(
                linker.defaultLookup().find("umount2").orElseThrow(),
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
                errno);
    }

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
        return mount(Optional.of("tmpfs"), target, Optional.of("tmpfs"), 0L, Optional.of(options));
    }

    @Override
    public void bind(Path source, Path target, boolean shared) {
        int errno = mount(Optional.of(source.toString()), target, Optional.empty(), MS_BIND | MS_REC, Optional.empty());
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
        int errno = mount(Optional.of("overlay"), target, Optional.of("overlay"), MS_RDONLY, Optional.of(text));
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
        return mount(Optional.empty(), target, Optional.empty(), propagation | MS_REC, Optional.empty());
    }

    /** Returns the errno, or 0 on success. */
    private int mount(
            Optional<String> source, Path target, Optional<String> kind, long flags, Optional<String> options) {
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(CALL_STATE);
            int result = (int) mount.invokeExact(
                    state,
                    source.map(arena::allocateFrom).orElse(MemorySegment.NULL),
                    arena.allocateFrom(target.toString()),
                    kind.map(arena::allocateFrom).orElse(MemorySegment.NULL),
                    flags,
                    options.map(arena::allocateFrom).orElse(MemorySegment.NULL));
            return result == 0 ? 0 : (int) ERRNO.get(state, 0L);
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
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
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(CALL_STATE);
            int result = (int)
                    umount.invokeExact(state, arena.allocateFrom(target.toString()), MNT_DETACH | UMOUNT_NOFOLLOW);
            if (result != 0) {
                int errno = (int) ERRNO.get(state, 0L);
                if (errno != EINVAL && errno != ENOENT) {
                    throw new MountFailed("unmounting", target, errno);
                }
            }
        } catch (RuntimeException | Error failure) {
            throw failure;
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
