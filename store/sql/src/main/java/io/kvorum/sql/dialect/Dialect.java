package io.kvorum.sql.dialect;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * The behavior that differs between databases; {@code SqlStore} defines the rows and all rules. Thread-safe, but each connection is used
 * by one thread at a time.
 *
 * <p>All other statements are the same for every database: {@code ?} for parameters, {@code LIMIT} after {@code ORDER BY}, names as text
 * ordered by their UTF-8 bytes, and values as bytes.
 */
public interface Dialect extends AutoCloseable {
    /** Runs before the first connection. Creates a missing database, and rejects one that cannot be used. */
    default void prepare() throws SQLException {}

    /** Describes a failure to open the database and its remedy, without the password. */
    String describe(SQLException e);

    /** Opens a connection with auto-commit, and with timeouts for every statement. */
    Connection connect() throws SQLException;

    /** The idempotent statements that create kine's table and indexes. */
    List<String> schema();

    /** Starts a transaction that holds the write lock across all servers. Rows get consecutive IDs in it, so there are no gaps. */
    void beginWriting(Connection connection) throws SQLException;

    /** Returns an SQL expression that is not 0 on a server that does not accept writes, and so may lack the newest ones. */
    default String isReadOnly() {
        return "0";
    }

    /** Runs before the commit of a transaction that added rows. {@code newest} is the ID of the last row. */
    default void added(Connection connection, long newest) throws SQLException {}

    /** Leaves the database in a clean state for other programs, after the writing connection's last transaction. */
    default void endWriting(Connection connection, long newest) throws SQLException {}

    /**
     * Returns once everything committed before the call is durable. Database servers guarantee this when a commit returns.
     *
     * @throws IOException if the content on disk is unknown
     */
    default void sync() throws IOException {}

    Failure failure(SQLException e);

    /** The size of the database on disk. */
    long sizeBytes(Connection connection) throws SQLException;

    /** The size of the data, excluding free space in the database files. */
    default long usedBytes(Connection connection) throws SQLException {
        return sizeBytes(connection);
    }

    /** Returns true if other servers write to the same table. */
    boolean isShared();

    /**
     * Waits until other servers may have added rows, or until the timeout. Called only for a shared database, on a dedicated connection.
     * Without notifications, the table is polled ten times per second.
     */
    default void awaitChanges(Connection connection, Duration atMost) throws SQLException, InterruptedException {
        Thread.sleep(Math.min(atMost.toMillis(), 100));
    }

    /**
     * Returns true if the name column stores this text unchanged.
     *
     * @param name must not contain a NUL character
     */
    default boolean keeps(String name) {
        return true;
    }

    /** Returns true if each statement needs a network round trip, so that few large statements are better than many simple ones. */
    default boolean isRemote() {
        return true;
    }

    /** Wraps a query that ends in a {@code LIMIT} for use in a {@code UNION ALL}. */
    default String partOfUnion(String question) {
        return "(" + question + ")";
    }

    /**
     * Releases a small amount of disk space after rows were deleted.
     *
     * @return the number of bytes released; 0 if there is nothing more to release
     */
    default long shrink(Connection connection) throws SQLException {
        return 0;
    }

    /** Releases shared resources, such as threads, after all connections are closed. */
    @Override
    default void close() {}

    /** The classification of a failed statement. */
    enum Failure {
        /** A unique index violation: another writer wrote the same row. */
        CONFLICT,
        /** The disk is full. */
        FULL,
        /** The database is corrupt, and its results cannot be trusted. */
        DAMAGED,
        /** Another process held a lock for longer than the timeout. */
        LOCKED,
        /** The server did not respond or closed the connection. A commit may have succeeded. */
        AWAY,
        OTHER;

        /** Describes this failure of a database server and its remedy. */
        String describe(String address, SQLException e) {
            String what = "the database " + address + " ";
            return switch (this) {
                case AWAY -> what + "is unreachable: " + e.getMessage();
                case LOCKED -> what + "is locked by another process; stop it first (K3s: systemctl stop k3s)";
                case FULL -> what + "is out of disk space; free space on its disk";
                case DAMAGED -> what + "is damaged; restore it from a backup: " + e.getMessage();
                case CONFLICT, OTHER -> what + "cannot be used: " + e.getMessage();
            };
        }
    }
}
