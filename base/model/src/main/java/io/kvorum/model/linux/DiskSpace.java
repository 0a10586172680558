package io.kvorum.model.linux;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;

/** Measures the disk space that this process can use, and recognizes a full disk. Thread-safe. */
public final class DiskSpace {
    /** The maximum number of blocks that ext4 reports as free, but withholds even from root. */
    private static final long EXT4_INTERNAL_BLOCKS = 4096;

    private static final int PROBE_BYTES = 1 << 20;

    private DiskSpace() {}

    /** Estimates the space that this process can use on the disk of an existing path. For root, it includes the reserve of ext4. */
    public static long freeBytes(Path path) throws IOException {
        return freeBytes(Files.getFileStore(path));
    }

    /** Like {@link #freeBytes(Path)}, without parsing the mount table. */
    public static long freeBytes(FileStore disk) throws IOException {
        long unreserved = disk.getUsableSpace();
        // btrfs and others also report more unallocated than usable space, but root cannot use the difference
        if (!disk.type().startsWith("ext") || !isRoot()) {
            return unreserved;
        }
        return Math.max(unreserved, disk.getUnallocatedSpace() - EXT4_INTERNAL_BLOCKS * disk.getBlockSize());
    }

    /** Root of a user namespace has no access to the reserve. It sees {@code /proc} as owned by another user. */
    private static boolean isRoot() throws IOException {
        return isOwnedByRoot("/proc/self") && isOwnedByRoot("/proc");
    }

    private static boolean isOwnedByRoot(String path) throws IOException {
        return Files.getAttribute(Path.of(path), "unix:uid").equals(0);
    }

    /** Returns true if the failure reports a full disk or an exceeded quota, in any locale. */
    public static boolean isShortage(IOException failure) {
        return Errno.ENOSPC.matches(failure) || Errno.EDQUOT.matches(failure);
    }

    /**
     * Returns true if a write of 1 MiB in the directory fails for lack of space. It explains a failure whose error number a library hides:
     * a disk that reports free space may be out of inodes, metadata space or quota.
     */
    public static boolean isFull(Path directory) {
        byte[] incompressible = new byte[PROBE_BYTES];
        new Random(0).nextBytes(incompressible);
        // the file is unlinked as soon as it is open
        try (var probe = FileChannel.open(directory.resolve(".space-probe"), CREATE, WRITE, DELETE_ON_CLOSE)) {
            ByteBuffer bytes = ByteBuffer.wrap(incompressible);
            while (bytes.hasRemaining()) {
                probe.write(bytes);
            }
            probe.force(false);
            return false;
        } catch (IOException e) {
            return isShortage(e);
        }
    }
}
