package io.kvorum.sql;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@code state.db} as K3s writes it, row by row. */
final class K3sDatabase implements AutoCloseable {
    static final List<String> INDEXES = List.of(
            "kine_id_deleted_index (id,deleted)",
            "kine_name_id_index (name,id)",
            "kine_name_index (name)",
            "kine_name_prev_revision_uindex (name, prev_revision)",
            "kine_prev_revision_index (prev_revision)");

    private final Connection connection;

    private K3sDatabase(Connection connection) {
        this.connection = connection;
    }

    /** Opens the file as K3s does. */
    static K3sDatabase open(Path file) throws Exception {
        Files.createDirectories(file.getParent());
        Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
        try (Statement statement = connection.createStatement()) {
            statement.execute("PRAGMA journal_mode=WAL");
            statement.execute("PRAGMA synchronous=NORMAL");
            statement.execute("CREATE TABLE IF NOT EXISTS kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name INTEGER,"
                    + " created INTEGER, deleted INTEGER, create_revision INTEGER, prev_revision INTEGER,"
                    + " lease INTEGER, value BLOB, old_value BLOB)");
            for (String index : INDEXES) {
                String unique = index.contains("uindex") ? "UNIQUE " : "";
                statement.execute("CREATE " + unique + "INDEX IF NOT EXISTS " + index.replace(" (", " ON kine ("));
            }
        }
        return new K3sDatabase(connection);
    }

    /** Opens the file as any SQLite client does, even while a server has it open. */
    static K3sDatabase look(Path file) throws SQLException {
        return new K3sDatabase(DriverManager.getConnection("jdbc:sqlite:" + file));
    }

    List<String> indexes() throws Exception {
        return texts("SELECT name FROM pragma_index_list('kine') ORDER BY name");
    }

    /** Gives the row the next id. */
    K3sDatabase row(
            String name,
            int created,
            int deleted,
            long createRevision,
            long previousRevision,
            long lease,
            String value,
            @Nullable String oldValue)
            throws Exception {
        try (PreparedStatement insert = connection.prepareStatement(
                "INSERT INTO kine (name, created, deleted, create_revision, prev_revision, lease, value, old_value)"
                        + " VALUES (?, ?, ?, ?, ?, ?, ?, ?)")) {
            insert.setString(1, name);
            insert.setInt(2, created);
            insert.setInt(3, deleted);
            insert.setLong(4, createRevision);
            insert.setLong(5, previousRevision);
            insert.setLong(6, lease);
            insert.setBytes(7, value.getBytes(StandardCharsets.UTF_8));
            insert.setBytes(8, oldValue == null ? null : oldValue.getBytes(StandardCharsets.UTF_8));
            insert.executeUpdate();
        }
        return this;
    }

    /** Each row as text: id, name, created, deleted, create_revision, prev_revision, lease, value, old_value. */
    List<String> rows() throws Exception {
        return texts("SELECT id || ' ' || name || ' ' || created || ' ' || deleted || ' ' || create_revision || ' ' ||"
                + " prev_revision || ' ' || lease || ' ' || CAST(value AS TEXT) || ' ' ||"
                + " COALESCE(CAST(old_value AS TEXT), '-') FROM kine ORDER BY id");
    }

    void run(String command) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(command);
        }
    }

    List<String> texts(String question) throws Exception {
        List<String> texts = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(question)) {
            while (found.next()) {
                texts.add(found.getString(1));
            }
        }
        return texts;
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
