package io.kvorum.backend;

import java.nio.file.Path;
import java.util.List;

/**
 * Settings for opening a database.
 *
 * @param directory directory of the data file; created if missing
 * @param libraryDirectory directory that LMDB's shared library is extracted to
 * @param mapBytes maximum file size; reserves address space, not disk space
 * @param tables names of all tables
 * @param maxViews maximum number of open read views
 */
public record BackendConfig(Path directory, Path libraryDirectory, long mapBytes, List<String> tables, int maxViews) {
    public BackendConfig {
        tables = List.copyOf(tables);
    }
}
