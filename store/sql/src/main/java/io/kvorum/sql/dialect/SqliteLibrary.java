package io.kvorum.sql.dialect;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.sqlite.SQLiteJDBCLoader;
import org.sqlite.util.LibraryLoaderUtil;

/**
 * Keeps the driver's native library next to the database. The driver would extract it at each start, which fails on a full disk, and into
 * /tmp, which may be mounted noexec. Thread-safe.
 */
final class SqliteLibrary {
    private static final String LOAD_DIRECTORY = "org.sqlite.lib.path";
    private static final String EXTRACTION_DIRECTORY = "org.sqlite.tmpdir";

    private SqliteLibrary() {}

    /** Points the driver at the library, unless the operator or an earlier call has chosen a location. */
    static synchronized void provideIn(Path directory) throws IOException {
        deleteDriverCopies(directory);
        if (System.getProperty(LOAD_DIRECTORY) != null || System.getProperty(EXTRACTION_DIRECTORY) != null) {
            return;
        }
        String name = LibraryLoaderUtil.getNativeLibName();
        try (InputStream bundled =
                SQLiteJDBCLoader.class.getResourceAsStream(LibraryLoaderUtil.getNativeLibResourcePath() + "/" + name)) {
            if (bundled != null) { // otherwise the driver reports the unsupported platform
                extract(bundled.readAllBytes(), directory.resolve(name));
                System.setProperty(LOAD_DIRECTORY, directory.toString());
            }
        }
    }

    /** Needs no sync, because each start compares the content. */
    private static void extract(byte[] content, Path library) throws IOException {
        if (!Files.exists(library) || !Arrays.equals(Files.readAllBytes(library), content)) {
            Files.deleteIfExists(library); // another process may have it mapped
            Files.write(library, content);
        }
    }

    /** Deletes the libraries that the driver extracted for killed processes. */
    private static void deleteDriverCopies(Path directory) throws IOException {
        try (DirectoryStream<Path> old = Files.newDirectoryStream(directory, "sqlite-*-libsqlitejdbc.so*")) {
            for (Path library : old) {
                Files.deleteIfExists(library);
            }
        }
    }
}
