package io.kvorum.engine.state;

import io.kvorum.backend.BackendException;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The layout of the datastore directory. Each loaded snapshot gets its own subdirectory, and a small file names the current
 * one. That file is replaced by a rename, so a crash leaves either the old or the new state.
 *
 * <pre>
 *   lib/liblmdb-...so
 *   state/current      "2"
 *   state/2/data.mdb
 *   scratch/           temporary files, not needed after a restart
 * </pre>
 */
final class DataDirectory {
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

    /** Returns the current state directory, and deletes others that a crash left. */
    Path open() {
        try {
            Files.createDirectories(states);
            Directories.delete(scratch);
            Files.createDirectories(scratch);
            if (!Files.exists(current)) {
                choose(states.resolve("1"));
            }
            Path chosen = states.resolve(Files.readString(current).strip());
            for (Path other : list()) {
                if (Files.isDirectory(other) && !other.equals(chosen)) {
                    Directories.delete(other);
                }
            }
            return chosen;
        } catch (IOException e) {
            throw new UncheckedIOException("the datastore directory " + states + " cannot be used", e);
        }
    }

    private List<Path> list() throws IOException {
        try (Stream<Path> found = Files.list(states)) {
            return found.toList();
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
            return Files.createDirectories(fresh);
        } catch (IOException e) {
            throw BackendException.of(e, states);
        }
    }

    /** Returns true if the directory is known to be the current one. */
    boolean isChosen(Path directory) {
        try {
            return states.resolve(Files.readString(current).strip()).equals(directory);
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
