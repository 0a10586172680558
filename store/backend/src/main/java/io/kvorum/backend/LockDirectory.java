package io.kvorum.backend;

import io.kvorum.files.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary directory in memory with LMDB's lock file and a link to the data file. LMDB maps its lock file for writing, which raises
 * SIGBUS on a full disk. The directory is deleted as soon as LMDB has opened the files, so no other environment shares the locks.
 */
record LockDirectory(Path path) implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LockDirectory.class);
    private static final int HEADER_BYTES = 256;
    private static final int READER_BYTES = 64;

    static LockDirectory create(Path database, int readers) {
        List<IOException> failures = new ArrayList<>();
        for (String parent : List.of("/dev/shm", "/run", System.getProperty("java.io.tmpdir"))) {
            try {
                return createIn(Path.of(parent), database, readers);
            } catch (IOException e) {
                failures.add(e);
            }
        }
        throw new BackendException.Unusable(
                database,
                "failed to create its lock file: %s; make one of these directories writable".formatted(failures));
    }

    private static LockDirectory createIn(Path parent, Path database, int readers) throws IOException {
        var created = new LockDirectory(Files.createTempDirectory(parent, "kvorum-lmdb-"));
        try {
            // LMDB would create a sparse file, whose pages may be unavailable later
            Files.write(created.path.resolve("lock.mdb"), new byte[HEADER_BYTES + readers * READER_BYTES]);
            Files.createSymbolicLink(
                    created.path.resolve(Environment.DATA_FILE),
                    database.toAbsolutePath().resolve(Environment.DATA_FILE));
            return created;
        } catch (IOException e) {
            created.close();
            throw e;
        }
    }

    @Override
    public void close() {
        try {
            Directories.delete(path);
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("directory", path).setCause(e).log("failed to delete a temporary directory");
        }
    }
}
