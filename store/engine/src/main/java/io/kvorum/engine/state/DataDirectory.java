package io.kvorum.engine.state;

import io.kvorum.backend.BackendException;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.raft.MemberDamaged;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The layout of the datastore directory. Each loaded snapshot gets its own subdirectory, and a small file names the current
 * one. That file is replaced by a rename, so a crash leaves either the old or the new state.
 *
 * <pre>
 *   lib/liblmdb-...so
 *   state/current      "2"
 *   state/2/data.mdb
 *   damaged            see {@link DamageRecord}
 *   scratch/           temporary files, not needed after a restart
 * </pre>
 */
final class DataDirectory {
    private static final Logger log = LoggerFactory.getLogger(DataDirectory.class);
    private static final String FIRST = "1";
    private static final String DATA_FILE = "data.mdb";

    private final Path states;
    private final Path current;
    private final Path library;
    private final Path scratch;

    DataDirectory(Path dataDirectory) {
        states = dataDirectory.resolve("state");
        current = states.resolve("current");
        library = dataDirectory.resolve("lib");
        scratch = dataDirectory.resolve("scratch");
    }

    Path library() {
        return library;
    }

    Path scratch() {
        return scratch;
    }

    /**
     * Returns the directory that should contain the state, and changes nothing. If {@code current} names no directory, this is the oldest
     * one with a database, because a newer one may be an unfinished copy.
     */
    Path find() {
        List<Path> directories = list();
        return directories.stream()
                .filter(this::isChosen)
                .findFirst()
                .or(() ->
                        directories.stream().filter(each -> fileBytes(each) > 0).findFirst())
                .or(() -> directories.stream().findFirst())
                .orElse(states.resolve(FIRST));
    }

    /** Returns true if no state was ever made the current one. A database may exist, but its creation may be incomplete. */
    boolean isNew() {
        return !Files.exists(current) && list().stream().allMatch(each -> each.endsWith(FIRST));
    }

    boolean hasNoDatabase() {
        return list().stream().allMatch(each -> each.endsWith(FIRST) && fileBytes(each) == 0);
    }

    /** Creates the directory of the first state, without the remains of an earlier attempt. */
    Path createFirst() {
        Path first = states.resolve(FIRST);
        try {
            Directories.delete(first);
            Directories.createPrivate(first);
            return first;
        } catch (IOException e) {
            throw BackendException.of(e, states);
        }
    }

    /** Makes a verified state the current one, and deletes what a crash left. */
    void keepOnly(Path verified) {
        if (!isChosen(verified)) {
            if (!isNew()) {
                log.atWarn().addKeyValue("file", current).log("repairing the name of the current database");
            }
            choose(verified);
        }
        try {
            for (Path other : list()) {
                if (!other.equals(verified)) {
                    Directories.sync(states); // a killed process may not have synced its choice
                    Directories.delete(other);
                }
            }
            // The directory itself stays, because a full disk may not allow creating it again.
            for (String name : Directories.names(scratch)) {
                Directories.delete(scratch.resolve(name));
            }
            Files.createDirectories(scratch);
        } catch (IOException e) {
            throw BackendException.of(e, states);
        }
    }

    /** Returns the state directories, oldest first. */
    private List<Path> list() {
        try {
            return Directories.names(states).stream()
                    .filter(name -> name.matches("[0-9]{1,18}"))
                    .sorted(Comparator.comparingLong(Long::parseLong))
                    .map(states::resolve)
                    .filter(Files::isDirectory)
                    .toList();
        } catch (IOException e) {
            throw BackendException.of(e, states);
        }
    }

    static Path file(Path directory) {
        return directory.resolve(DATA_FILE);
    }

    /** Rejects a directory without a database, in which LMDB would create an empty one. */
    static void requireFile(Path directory) {
        if (fileBytes(directory) == 0) {
            throw new MemberDamaged(file(directory), "it is missing or empty");
        }
    }

    /** Puts a snapshot next to the current state directory. The snapshot's file must not be used afterwards. */
    void takeIn(Path snapshot, Path fresh) {
        Path file = fresh.resolve(DATA_FILE);
        try {
            try {
                Files.createLink(
                        file, snapshot.resolve(DATA_FILE)); // a hard link, because the database may fill half the disk
            } catch (IOException | UnsupportedOperationException e) {
                Files.copy(snapshot.resolve(DATA_FILE), file, StandardCopyOption.REPLACE_EXISTING);
            }
            Directories.sync(file);
            Directories.sync(fresh);
        } catch (IOException e) {
            throw BackendException.of(e, fresh);
        }
    }

    /** The size of the database in the directory; 0 if there is none. */
    static long fileBytes(Path directory) {
        try {
            Path file = directory.resolve(DATA_FILE);
            return Files.exists(file) ? Files.size(file) : 0;
        } catch (IOException e) {
            throw BackendException.of(e, directory);
        }
    }

    /** Creates an empty directory for the next state. */
    Path newBeside(Path chosen) {
        try {
            long number = Long.parseLong(chosen.getFileName().toString()) + 1;
            Path fresh = states.resolve(Long.toString(number));
            Directories.delete(fresh);
            Directories.createPrivate(fresh);
            return fresh;
        } catch (IOException e) {
            throw BackendException.of(e, states);
        }
    }

    /** Returns true if the directory is known to be the current one. */
    boolean isChosen(Path directory) {
        try {
            return Files.readString(current).strip().equals(String.valueOf(directory.getFileName()));
        } catch (IOException e) {
            return false;
        }
    }

    /** Durably makes the directory the current one. */
    void choose(Path directory) {
        try {
            AtomicFile.write(current, directory.getFileName() + "\n", "rw-r--r--");
        } catch (UncheckedIOException e) {
            throw BackendException.of(Objects.requireNonNull(e.getCause()), states);
        }
    }
}
