package io.kvorum.backups.storage;

import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RepositoryFiles;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Collects the files of a directory that have restic's names. It fails at the limit, because restic must not see a partial list. */
record Listing(String directory, List<RepositoryFiles.Entry> entries) {
    private static final Pattern ID = Pattern.compile("[0-9a-f]{64}");

    Listing(String directory) {
        this(directory, new ArrayList<>());
    }

    void add(String name, long size) {
        if (entries.size() >= RepositoryFiles.MAX_FILES) {
            throw new BackupFailed("%s has more than %d files".formatted(directory, RepositoryFiles.MAX_FILES));
        }
        if (ID.matcher(name).matches()) {
            entries.add(new RepositoryFiles.Entry(name, size));
        }
    }
}
