package io.kvorum.sql;

import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * The behavior that differs between databases; {@link SqlStore} defines the rows and all rules. Thread-safe, but each connection is used
 * by one thread at a time.
 *
 * <p>All other statements are the same for every database: {@code ?} for parameters, {@code LIMIT} after {@code ORDER BY}, names as text
 * ordered by their UTF-8 bytes, and values as bytes.
 */
interface Dialect extends AutoCloseable {
    /** Before the first connection: makes the database where it is missing, refuses one that cannot be used as it is. */
    default void prepare() throws SQLException {}

    /** What went wrong when the database was to be opened, and what the operator can do; without a password. */
    String describe(SQLException e);

    /** A new connection that commits each statement by itself, with time-outs: whatever it is asked ends. */
    Connection connect() throws SQLException;

    /** What makes kine's table and indexes where they are missing and changes nothing where they are there. */
    List<String> schema();

    /**
     * Begins a transaction that is the only one to write until it ends, on whatever server. Rows get their ids in it, one
     * behind the other, so that none is ever missing.
     */
    void beginWriting(Connection connection) throws SQLException;

    /** Before the commit of a transaction that has added rows; {@code newest} is the last one's id. */
    default void added(Connection connection, long newest) throws SQLException {}

    /** Leaves the database in order for other programs. The last transaction of the connection that writes has ended. */
    default void endWriting(Connection connection, long newest) throws SQLException {}

    /**
     * Returns once everything that was committed before the call is on stable storage; servers have it there when they answer.
     *
     * @throws IOException when nobody can say what is there
     */
    default void sync() throws IOException {}

    Failure failure(SQLException e);

    /** What the database takes on its disk. */
    long sizeBytes(Connection connection) throws SQLException;

    /** What is in the database, without room that is free in its files. */
    default long usedBytes(Connection connection) throws SQLException {
        return sizeBytes(connection);
    }

    /** Whether other servers write to the same table. */
    boolean isShared();

    /**
     * Waits until others may have added rows, or for so long. By a connection that is used for nothing else; only where
     * the database is shared.
     */
    default void awaitChanges(Connection connection, Duration atMost) throws SQLException, InterruptedException {
        Thread.sleep(atMost);
    }

    /**
     * Whether the column of names keeps this text as it is.
     *
     * @param name without a zero character
     */
    default boolean keeps(String name) {
        return true;
    }

    /** Whether a statement takes a way over a network, so that fewer ones are worth more than simple ones. */
    default boolean isRemote() {
        return true;
    }

    /** A question that ends in a {@code LIMIT}, as one part of a {@code UNION ALL}. */
    default String partOfUnion(String question) {
        return "(" + question + ")";
    }

    /**
     * After rows were removed: gives a little room back to the disk.
     *
     * @return whether there is more to give back
     */
    default boolean shrink(Connection connection) throws SQLException {
        return false;
    }

    /** Once its connections are closed: ends what they had in common, such as threads. */
    @Override
    default void close() {}

    /** The classification of a failed statement. */
    enum Failure {
        /** Somebody else wrote the same row: the unique index says so. */
        CONFLICT,
        /** No room on the disk. */
        FULL,
        /** The database is damaged; nothing it says can be trusted. */
        DAMAGED,
        /** Somebody else holds the database for longer than the time-out. */
        LOCKED,
        /** The server does not answer, or ended the connection: a commit may have happened. */
        AWAY,
        OTHER;

        /** What it means where a server has the database, and what the operator can do. */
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
