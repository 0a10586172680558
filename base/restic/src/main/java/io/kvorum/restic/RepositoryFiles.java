package io.kvorum.restic;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.OptionalLong;

/**
 * A tree of immutable files that holds restic repositories. Names are relative paths. Methods throw {@link IOException} if a retry may
 * help, and {@link BackupFailed} otherwise. Thread-safe.
 */
public interface RepositoryFiles {
    /** Far above the size of restic's packs and index files. */
    long MAX_FILE_BYTES = 128L << 20;
    /** The limit of one listing, which is about 1 TB of packs. */
    int MAX_FILES = 130_000;

    /** A file by its last name. The components are those of restic's REST protocol. */
    record Entry(String name, long size) {}

    /** A part of a file. It may extend beyond the end. */
    record Span(long offset, long length) {
        public static final Span ALL = new Span(0, MAX_FILE_BYTES);
    }

    /** Consumes exactly {@code length} bytes. */
    interface Sink {
        void accept(long length, InputStream content) throws IOException;
    }

    OptionalLong size(String name) throws IOException;

    /** @throws NoSuchFileException if the file does not exist */
    void read(String name, Span span, Sink sink) throws IOException;

    /** Creates a durable file, whole or not at all. An existing file is kept, because its name is the hash of its content. */
    void write(String name, long length, InputStream content) throws IOException;

    /** Succeeds if the file does not exist. */
    void delete(String name) throws IOException;

    /** Lists the files at any depth; empty if the directory does not exist. */
    List<Entry> list(String directory) throws IOException;

    /** Lists the names of the directories in a directory. */
    List<String> directories(String directory) throws IOException;

    /** Returns the name of a file in restic's layout, in which packs are in subdirectories. */
    static String nameOf(String type, String id) {
        return type.equals("data") ? "data/" + id.substring(0, 2) + "/" + id : type + "/" + id;
    }

    /** @throws EOFException if the source has fewer bytes */
    static void copy(InputStream source, OutputStream target, long length) throws IOException {
        byte[] buffer = new byte[(int) Math.min(length, 128 << 10)];
        for (long left = length; left > 0; ) {
            int count = source.readNBytes(buffer, 0, (int) Math.min(left, buffer.length));
            if (count == 0) {
                throw new EOFException("the transfer ended %d bytes early".formatted(left));
            }
            target.write(buffer, 0, count);
            left -= count;
        }
    }
}
