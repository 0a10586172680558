package io.kvorum.sql.dialect;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import org.sqlite.SQLiteConfig;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * The result of checking a SQLite datastore without changing its data. A normal open would initialize an empty file, and discard a
 * write-ahead log (WAL) that it cannot read.
 */
public sealed interface SqliteInspection {
    /** @param hasWal true if there are signs of a WAL, which an operator deletes when restoring a backup */
    record Intact(long revision, boolean hasWal) implements SqliteInspection {}

    /** The integrity check failed, but all rows of the table can be read. */
    record Inconsistent(String problem, Intact content) implements SqliteInspection {}

    /** @param problem names the file */
    record Lost(String problem) implements SqliteInspection {}

    /** The check could not run, for example on a full disk or a locked file. */
    record Unknown(String reason) implements SqliteInspection {}

    /**
     * Checks a file that this process does not have open.
     *
     * @param maxScannedBytes in a larger file, only the pages of a few queries are checked
     */
    static SqliteInspection of(Path file, long maxScannedBytes) {
        try {
            if (Files.notExists(file)) {
                return new Lost(file + " is missing");
            }
            if (Files.size(file) == 0) {
                return new Lost(file + " is empty");
            }
            Path wal = companion(file, "-wal");
            if (hasDamagedHeader(wal)) {
                return new Lost(
                        "%s is damaged: its header is invalid. To continue without its changes, delete it and %s"
                                .formatted(wal, companion(file, "-shm")));
            }
            return read(file, wal, Files.size(file) <= maxScannedBytes);
        } catch (IOException e) {
            return new Unknown(e.toString());
        }
    }

    private static Path companion(Path file, String suffix) throws IOException {
        return Path.of(file.toRealPath() + suffix);
    }

    /** SQLite syncs the header before it writes a frame, so a power loss does not explain frames behind an invalid header. */
    private static boolean hasDamagedHeader(Path wal) throws IOException {
        int headerBytes = 32;
        int checksumOffset = 24;
        int magic = 0x377f0682; // its lowest bit selects the byte order of the checksum
        if (wal.toFile().length() <= headerBytes) {
            return false;
        }
        try (InputStream in = Files.newInputStream(wal)) {
            ByteBuffer header = ByteBuffer.wrap(in.readNBytes(headerBytes));
            ByteBuffer words = header.duplicate()
                    .order(header.getInt(0) == magic ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
            int first = 0;
            int second = 0;
            while (words.position() < checksumOffset) {
                first += words.getInt() + second;
                second += words.getInt() + first;
            }
            return (header.getInt(0) & ~1) != magic
                    || header.getInt(checksumOffset) != first
                    || header.getInt(checksumOffset + Integer.BYTES) != second;
        }
    }

    private static SqliteInspection read(Path file, Path wal, boolean scans) throws IOException {
        boolean hasFrames = wal.toFile().length() > 0;
        boolean hasWal = hasFrames || Files.exists(companion(file, "-shm"));
        String subject = hasWal ? file + " or " + wal : file.toString();
        var dialect = new SqliteDialect(file);
        try (Connection connection = connect(file, hasFrames);
                Statement statement = connection.createStatement()) {
            Optional<String> damage = scans ? damage(statement) : Optional.empty();
            if (damage.isPresent() && !canReadAllRows(statement)) {
                return new Lost(subject + " is damaged: " + damage.get());
            }
            if (!holdsCluster(statement)) {
                return new Lost(
                        hasWal ? "%s with %s holds no cluster".formatted(file, wal) : file + " holds no cluster");
            }
            var content = new Intact(revision(statement), hasWal);
            return damage.isPresent() ? new Inconsistent(subject + " is damaged: " + damage.get(), content) : content;
        } catch (SQLException e) {
            boolean hasWrongSchema =
                    e instanceof SQLiteException failed && failed.getResultCode() == SQLiteErrorCode.SQLITE_ERROR;
            boolean isTruncated = e instanceof SQLiteException failed
                    && failed.getResultCode() == SQLiteErrorCode.SQLITE_IOERR_SHORT_READ;
            return hasWrongSchema || isTruncated || dialect.failure(e) == Dialect.Failure.DAMAGED
                    ? new Lost("%s is damaged or is not a SQLite database: %s".formatted(subject, e.getMessage()))
                    : new Unknown(String.valueOf(e.getMessage()));
        } finally {
            dialect.close();
        }
    }

    private static Connection connect(Path file, boolean hasFrames) throws IOException, SQLException {
        SqliteLibrary.provideIn(file.toAbsolutePath().resolveSibling(""));
        // Only a writer can roll back the transaction that a power loss left in a journal.
        boolean hasJournal = Files.exists(companion(file, "-journal"));
        var config = new SQLiteConfig();
        config.setReadOnly(!hasJournal);
        String url = "jdbc:sqlite:" + file.toUri();
        if (hasJournal) {
            return config.createConnection(url);
        }
        if (!hasFrames) {
            return config.createConnection(url + "?immutable=1"); // otherwise even a reader creates a WAL
        }
        // Builds the WAL's index on the heap, because writing to a mapped file on a full disk ends the process.
        Path index = companion(file, "-shm");
        if (Files.notExists(index)) {
            Files.createFile(index, PosixFilePermissions.asFileAttribute(Files.getPosixFilePermissions(file)));
        }
        return config.createConnection(url + "?readonly_shm=1");
    }

    /** Returns the first finding, except for leaked pages, which are harmless. */
    private static Optional<String> damage(Statement statement) throws SQLException {
        try (ResultSet findings = statement.executeQuery("PRAGMA integrity_check")) {
            Optional<String> first = Optional.empty();
            while (first.isEmpty() && findings.next()) {
                first = findings.getString(1)
                        .lines()
                        .filter(line -> !line.equals("ok") && !line.startsWith("***") && !line.endsWith("never used"))
                        .findFirst();
            }
            return first;
        }
    }

    /** Uses MAX, because LENGTH and COUNT can skip the overflow pages of a value. */
    private static boolean canReadAllRows(Statement statement) {
        try {
            return hasRow(statement, "SELECT MAX(name), MAX(value) FROM kine NOT INDEXED");
        } catch (SQLException _) {
            return false;
        }
    }

    private static boolean holdsCluster(Statement statement) throws SQLException {
        return hasRow(statement, "SELECT 1 FROM sqlite_master WHERE name = 'kine'")
                && hasRow(
                        statement,
                        "SELECT 1 FROM kine WHERE name GLOB '/bootstrap/*' OR name GLOB '/registry/*' LIMIT 1");
    }

    /** Returns the newest revision, whose row a compaction may have deleted. */
    private static long revision(Statement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery(
                "SELECT (SELECT MAX(id) FROM kine), (SELECT MAX(prev_revision) FROM kine WHERE name = 'compact_rev_key')")) {
            return row.next() ? Math.max(row.getLong(1), row.getLong(2)) : 0;
        }
    }

    private static boolean hasRow(Statement statement, String query) throws SQLException {
        try (ResultSet rows = statement.executeQuery(query)) {
            return rows.next();
        }
    }
}
