package io.kvorum.sql.dialect;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

/**
 * SQLite's AUTOINCREMENT counter, from which K3s takes the next ID. SQLite updates the counter for each row with a higher ID, which
 * costs one page write per commit. The counter is therefore kept slightly ahead of the last row's ID until a clean shutdown. Used only
 * by the writing thread.
 */
public final class SqliteSequence {
    /** The number of revisions that K3s may skip after a server was killed. */
    public static final int MAX_AHEAD = 64;

    private long reserved;

    /** @param newest the ID of the last row; a rollback leaves this count too high, which costs a few writes */
    void added(Connection connection, long newest) throws SQLException {
        if (newest > reserved) {
            reserved = newest + MAX_AHEAD;
            set(connection, newest, reserved);
        }
    }

    /** Resets the counter to the ID of the last row. */
    void settle(Connection connection, long newest) throws SQLException {
        reserved = 0;
        set(connection, newest, newest);
    }

    /** Sets the counter, unless K3s has advanced it further. */
    private static void set(Connection connection, long newest, long count) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(
                "UPDATE sqlite_sequence SET seq = ? WHERE name = 'kine' AND seq BETWEEN ? AND ?")) {
            statement.setLong(1, count);
            statement.setLong(2, newest);
            statement.setLong(3, newest + MAX_AHEAD);
            statement.executeUpdate();
        }
    }
}
