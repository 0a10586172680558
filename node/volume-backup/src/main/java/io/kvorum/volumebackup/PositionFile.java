package io.kvorum.volumebackup;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.http.client.ServerJson;
import io.kvorum.restic.job.DataPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/** Stores a volume's {@link DataPosition} on the same disk, but where its pods cannot reach it. Thread-safe. */
record PositionFile(Path file) {
    private static final int MAX_BYTES = 200;

    static PositionFile of(Path root, String volume) throws IOException {
        Path directory = root.resolve(".kvorum");
        // The other copy of a replicated volume may have written a link.
        if (Files.isSymbolicLink(directory) || !volume.matches("[a-z0-9][-a-z0-9.]*")) {
            throw new IOException("%s is a symbolic link, or the volume's name is invalid".formatted(directory));
        }
        return new PositionFile(directory.resolve(volume));
    }

    /** Returns empty if the file is missing or damaged. */
    Optional<DataPosition> read() throws IOException {
        try {
            return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS) && Files.size(file) <= MAX_BYTES
                    ? Optional.of(ServerJson.read(Files.readAllBytes(file), DataPosition.class))
                    : Optional.empty();
        } catch (JacksonException _) {
            return Optional.empty();
        }
    }

    /** Returns the position for a new backup. If the disk is full, that is the stored one, or one that no directory continues. */
    DataPosition advance() throws IOException {
        DataPosition stored = read().orElseGet(DataPosition::create);
        try {
            Directories.createPrivate(file.resolveSibling(""));
            AtomicFile.write(file, JsonMapper.shared().writeValueAsString(stored.next()), "rw-------");
            return stored.next();
        } catch (IOException | UncheckedIOException _) {
            return stored;
        }
    }

    void delete() {
        AtomicFile.delete(file);
    }
}
