package io.kvorum.nodestate;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.ChecksummedFile;
import io.kvorum.files.FileDamage;
import io.kvorum.pki.BackedUpFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A small owner-only text file, read and written by the rules of its row in the table. Written by one thread at a time. */
public record NodeRecord(NodeFile row, Path file) {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRecord.class);
    private static final String MODE = "rw-------";

    public static NodeRecord in(Path dataDirectory, NodeFile row) {
        return new NodeRecord(row, row.in(dataDirectory));
    }

    public static NodeRecord inServer(Path serverDirectory, NodeFile row) {
        return new NodeRecord(row, row.inServer(serverDirectory));
    }

    public boolean exists() {
        return Files.exists(file);
    }

    /** Returns the text without changing any file; empty if the file is missing, damaged or not readable by this user. */
    public Optional<String> read() {
        try {
            return switch (row.protection()) {
                case NONE, OWN_FORMAT -> FileDamage.text(file);
                case CHECKSUM -> ChecksummedFile.read(file);
                case COPY -> new BackedUpFile(file, MODE).read();
            };
        } catch (UncheckedIOException _) {
            return Optional.empty();
        }
    }

    /** @throws UncheckedIOException if the write fails, unless the row lets the node continue; the old content is preserved */
    public void write(String text) {
        try {
            switch (row.protection()) {
                case NONE, OWN_FORMAT -> AtomicFile.write(file, text, MODE);
                case CHECKSUM -> ChecksummedFile.write(file, text);
                case COPY -> new BackedUpFile(file, MODE).write(text);
            }
        } catch (UncheckedIOException failure) {
            if (row.whenFull() != NodeFile.WhenFull.CONTINUES) {
                throw failure;
            }
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("reason", String.valueOf(failure.getCause()))
                    .log("failed to write a file; the node continues without the change");
        }
    }

    /** Like {@link #write}, but does not wait for the disk if the file has the text already. */
    public void update(String text) {
        if (!read().orElse("").equals(text)) {
            write(text);
        }
    }

    public void delete() {
        if (row.protection() == NodeFile.Protection.COPY) {
            new BackedUpFile(file, MODE).delete();
        } else {
            AtomicFile.delete(file);
        }
    }
}
