package io.kvorum.backend;

import java.nio.file.Path;
import java.util.List;

/**
 * Settings for opening a database.
 *
 * @param folder directory of the data file and its lock file; created if missing
 * @param libraryFolder directory that LMDB's shared library is extracted to
 * @param mapBytes maximum file size; reserves address space, not disk space
 * @param tables names of all tables
 * @param mostViews maximum number of open read views
 */
public record BackendConfig(Path folder, Path libraryFolder, long mapBytes, List<String> tables, int mostViews) {
    public BackendConfig {
        tables = List.copyOf(tables);
    }
}
