package io.kvorum.sql.dialect;

import io.kvorum.model.linux.Libc;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * SQLite's mapping of its {@code -shm} file. On a copy-on-write file system, the first write to a page after each writeback needs disk
 * space, and raises SIGBUS if there is none. This class triggers those page faults in advance, with a call that returns an error instead.
 * It never opens the file, because closing it would release SQLite's locks. Valid while a connection is open. Not thread-safe.
 */
final class SqliteWalIndex {
    private static final Logger LOG = LoggerFactory.getLogger(SqliteWalIndex.class);
    /** Needs Linux 5.14; older kernels return EINVAL. */
    private static final int MADV_POPULATE_WRITE = 23;

    private static final int EFAULT = 14;
    /** SQLite extends and maps the file in steps of this size. */
    private static final int REGION_BYTES = 32 << 10;

    private final Path file;
    private List<Mapping> mappings = List.of();

    private record Mapping(long address, long bytes) {
        static Mapping parse(String range) {
            int dash = range.indexOf('-');
            long start = Long.parseUnsignedLong(range.substring(0, dash), 16);
            return new Mapping(start, Long.parseUnsignedLong(range.substring(dash + 1), 16) - start);
        }

        boolean reserve() {
            return Libc.MADVISE
                            .call(MemorySegment.ofAddress(address), bytes, MADV_POPULATE_WRITE)
                            .errno()
                    != EFAULT;
        }
    }

    SqliteWalIndex(Path file) {
        this.file = file;
    }

    /** Makes all pages writable until their next writeback. Returns false if the disk has no space for them. */
    boolean reserve() {
        try {
            if (Files.size(file) >= mappings.stream().mapToLong(Mapping::bytes).sum() + REGION_BYTES) {
                mappings = findMappings();
            }
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("reason", e.toString()).log("failed to find the mapping of SQLite's WAL index");
        }
        return mappings.stream().allMatch(Mapping::reserve);
    }

    private List<Mapping> findMappings() throws IOException {
        String inode = Long.toUnsignedString((Long) Files.getAttribute(file, "unix:ino"));
        return Files.readAllLines(Path.of("/proc/self/maps"), StandardCharsets.ISO_8859_1).stream()
                .filter(line -> line.endsWith("-shm"))
                .map(line -> line.split(" ", 6)) // range, permissions, offset, device, inode, path
                .filter(fields -> fields[4].equals(inode))
                .map(fields -> Mapping.parse(fields[0]))
                .toList();
    }
}
