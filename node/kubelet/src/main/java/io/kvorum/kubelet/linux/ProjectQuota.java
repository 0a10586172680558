package io.kvorum.kubelet.linux;

import io.kvorum.files.Directories;
import io.kvorum.model.linux.Libc;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.VarHandle;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Limits the size of a directory with a project quota, on ext4 or xfs mounted with {@code prjquota}. Thread-safe; an unresponsive file
 * system blocks only its own callers.
 */
public final class ProjectQuota {
    /** The first project ID to use. It is above the IDs that administrators assign in {@code /etc/projects}. */
    private static final int FIRST = 1 << 24;

    private static final int MAX_TRIES = 10_000;
    private static final long BLOCK_BYTES = 1024;

    private static final long FS_IOC_FSGETXATTR = 0x801c581fL;
    private static final long FS_IOC_FSSETXATTR = 0x401c5820L;
    private static final StructLayout ATTRIBUTES = MemoryLayout.structLayout(
            ValueLayout.JAVA_INT.withName("flags"),
            MemoryLayout.paddingLayout(8),
            ValueLayout.JAVA_INT.withName("project"),
            MemoryLayout.paddingLayout(12));
    private static final VarHandle FLAGS = field(ATTRIBUTES, "flags");
    private static final VarHandle PROJECT = field(ATTRIBUTES, "project");
    private static final int FS_XFLAG_PROJINHERIT = 0x200;

    private static final long QUOTACTL_FD = 443;
    private static final int PRJQUOTA = 2;
    private static final int Q_GETQUOTA = 0x800007;
    private static final int Q_SETQUOTA = 0x800008;
    private static final int Q_XGETQSTATV = 0x5808;
    private static final int FS_QUOTA_PDQ_ENFD = 32;
    private static final StructLayout STATE = MemoryLayout.structLayout(
            ValueLayout.JAVA_BYTE.withName("version"),
            MemoryLayout.paddingLayout(1),
            ValueLayout.JAVA_SHORT.withName("flags"),
            MemoryLayout.paddingLayout(252));
    private static final StructLayout LIMITS = MemoryLayout.structLayout(
            ValueLayout.JAVA_LONG.withName("hard"),
            ValueLayout.JAVA_LONG.withName("soft"),
            ValueLayout.JAVA_LONG.withName("used"),
            MemoryLayout.paddingLayout(40),
            ValueLayout.JAVA_INT.withName("valid"),
            MemoryLayout.paddingLayout(4));
    private static final int QIF_BLIMITS = 1;
    private static final int ENOENT = 2;

    private ProjectQuota() {}

    private static VarHandle field(StructLayout layout, String name) {
        return layout.varHandle(MemoryLayout.PathElement.groupElement(name));
    }

    /**
     * Sets the quota of a directory that is empty or already has one.
     *
     * @return false if the file system has no project quotas, or the directory has unaccounted files or belongs to an administrator's
     *     project
     */
    public static boolean limit(Path directory, long bytes) throws IOException {
        try (Opened opened = new Opened(directory)) {
            return opened.areLimitsKept() && limit(opened, directory, bytes);
        }
    }

    /** Sets the quota of an open directory. Synchronized so that two directories never get the same project ID. */
    private static synchronized boolean limit(Opened opened, Path directory, long bytes) throws IOException {
        Optional<Integer> known = opened.ownProject();
        if (known.isEmpty() && (opened.project() != 0 || !Directories.isEmpty(directory))) {
            return false;
        }
        int project = known.isPresent() ? known.get() : opened.freeProject();
        opened.setLimit(project, Math.ceilDiv(bytes, BLOCK_BYTES));
        if (known.isEmpty()) {
            opened.join(project);
        }
        return true;
    }

    /** Removes the quota of a directory that is about to be deleted. */
    public static void release(Path directory) throws IOException {
        if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            try (Opened opened = new Opened(directory)) {
                if (opened.areLimitsKept()) {
                    Optional<Integer> project = opened.ownProject();
                    if (project.isPresent()) {
                        opened.setLimit(project.get(), 0);
                    }
                }
            }
        }
    }

    /** An open directory on which quota calls are made. */
    private static final class Opened implements AutoCloseable {
        private final Path directory;
        private final int descriptor;
        private final Arena arena = Arena.ofConfined();
        private final MemorySegment limits = arena.allocate(LIMITS);

        Opened(Path directory) throws IOException {
            this.directory = directory;
            this.descriptor = FileDescriptors.open(directory, FileDescriptors.O_NOFOLLOW);
        }

        boolean areLimitsKept() {
            MemorySegment state = arena.allocate(STATE);
            field(STATE, "version").set(state, 0L, (byte) 1);
            return quota(Q_XGETQSTATV, 0, state) == 0
                    && ((short) field(STATE, "flags").get(state, 0L) & FS_QUOTA_PDQ_ENFD) != 0;
        }

        int project() throws IOException {
            return (int) PROJECT.get(attributes(), 0L);
        }

        /** The directory's own project ID, not one inherited from its parent. */
        Optional<Integer> ownProject() throws IOException {
            int project = project();
            if (project < FIRST) {
                return Optional.empty();
            }
            try (Opened around = new Opened(directory.resolveSibling("."))) {
                return around.project() == project ? Optional.empty() : Optional.of(project);
            }
        }

        private MemorySegment attributes() throws IOException {
            MemorySegment attributes = arena.allocate(ATTRIBUTES);
            control(FS_IOC_FSGETXATTR, attributes);
            return attributes;
        }

        /** Assigns the directory to the project. New files in the directory inherit the project. */
        void join(int project) throws IOException {
            MemorySegment attributes = attributes();
            PROJECT.set(attributes, 0L, project);
            FLAGS.set(attributes, 0L, (int) FLAGS.get(attributes, 0L) | FS_XFLAG_PROJINHERIT);
            control(FS_IOC_FSSETXATTR, attributes);
        }

        int freeProject() throws IOException {
            int first = FIRST + Math.floorMod(directory.getFileName().toString().hashCode(), FIRST);
            for (int project = first; project < first + MAX_TRIES; project++) {
                int errno = quota(Q_GETQUOTA, project, limits);
                if (errno == ENOENT) {
                    return project;
                }
                if (errno != 0) {
                    throw new IOException("failed to read the quotas of %s: errno %d".formatted(directory, errno));
                }
                if (isNought("hard") && isNought("soft") && isNought("used")) {
                    return project;
                }
            }
            throw new IOException("no project ID is free for the quota of %s".formatted(directory));
        }

        private boolean isNought(String name) {
            return (long) field(LIMITS, name).get(limits, 0L) == 0;
        }

        /** @param blocks 0 for no limit */
        void setLimit(int project, long blocks) throws IOException {
            limits.fill((byte) 0);
            field(LIMITS, "hard").set(limits, 0L, blocks);
            field(LIMITS, "soft").set(limits, 0L, blocks);
            field(LIMITS, "valid").set(limits, 0L, QIF_BLIMITS);
            int errno = quota(Q_SETQUOTA, project, limits);
            if (errno != 0) {
                throw new IOException("failed to set the quota of %s: errno %d".formatted(directory, errno));
            }
        }

        private int quota(int command, int project, MemorySegment argument) {
            long encoded = Integer.toUnsignedLong(command << 8 | PRJQUOTA);
            return Libc.SYSCALL
                    .call(QUOTACTL_FD, descriptor, encoded, project, argument)
                    .errno();
        }

        private void control(long request, MemorySegment argument) throws IOException {
            int errno = Libc.IOCTL.call(descriptor, request, argument).errno();
            if (errno != 0) {
                throw new IOException(
                        "failed to read or set the project ID of %s: errno %d".formatted(directory, errno));
            }
        }

        @Override
        public void close() {
            FileDescriptors.close(descriptor);
            arena.close();
        }
    }
}
