package io.kvorum.sql.migration;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Finds a PostgreSQL cluster of format 2, whose tables are in the default schema whatever {@code search_path} selects. They are not
 * moved, because the other servers use them at the same time. Stateless.
 */
public final class DefaultSchema {
    /** An empty table that later formats create in the schema that {@code search_path} has selected. */
    public static final String MARKER = "kvorum_schema";

    private DefaultSchema() {}

    /** Returns true if the cluster is in the default schema, given connections with and without {@code search_path}. */
    public static boolean hasCluster(Connection named, Connection standard) throws SQLException {
        return !hasTable(named, "kvorum_facts") && hasTable(standard, "kvorum_facts") && !hasTable(standard, MARKER);
    }

    private static boolean hasTable(Connection connection, String table) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("SELECT to_regclass('" + table + "')")) {
            return found.next() && found.getString(1) != null;
        }
    }
}
