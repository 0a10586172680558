package io.kvorum.sql.table;

import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The metadata in Kvorum's tables next to kine's, which K3s ignores. Serves one transaction and reads each number once. Not thread-safe.
 */
public final class MetadataTables {
    public static final List<String> SCHEMA = List.of(
            "CREATE TABLE IF NOT EXISTS kvorum_facts (name VARCHAR(32) NOT NULL PRIMARY KEY, number BIGINT NOT NULL)",
            "CREATE TABLE IF NOT EXISTS kvorum_deadlines (millis BIGINT NOT NULL, id BIGINT NOT NULL,"
                    + " PRIMARY KEY (millis, id))");

    private final KineTable table;
    private final Map<Fact, Long> known = new EnumMap<>(Fact.class);

    public MetadataTables(KineTable table) {
        this.table = table;
    }

    /** The names of the stored numbers. */
    public enum Fact {
        /** The latest leadership term. */
        TERM,
        /** Incremented while the leader is alive. */
        HEARTBEAT,
        /** The revision up to which compacted rows are deleted. */
        SWEPT,
        /** Not zero while the NOSPACE alarm is active. */
        NO_SPACE,
        /** The ID up to which every expiring row has a deadline. K3s may have written later rows. */
        TIMED
    }

    /** Returns 0 if the value was never written. */
    public long read(Fact fact) throws SQLException {
        Long number = known.get(fact);
        if (number == null) {
            number = look(fact);
            known.put(fact, number);
        }
        return number;
    }

    private long look(Fact fact) throws SQLException {
        PreparedStatement question = table.prepared("SELECT number FROM kvorum_facts WHERE name = ?");
        question.setString(1, name(fact));
        return KineTable.number(question);
    }

    private static String name(Fact fact) {
        return fact.name().toLowerCase(Locale.ROOT);
    }

    public void write(Fact fact, long number) throws SQLException {
        if (change("UPDATE kvorum_facts SET number = ? WHERE name = ?", number, name(fact)) == 0) {
            change("INSERT INTO kvorum_facts (number, name) VALUES (?, ?)", number, name(fact));
        }
        known.put(fact, number);
    }

    private int change(String text, long number, String name) throws SQLException {
        PreparedStatement statement = table.prepared(text);
        statement.setLong(1, number);
        statement.setString(2, name);
        return statement.executeUpdate();
    }

    /** Sets the expiry time of the row's key. The time applies unless another row replaces this row. */
    public void endAt(long id, long millis) throws SQLException {
        change("INSERT INTO kvorum_deadlines (id, millis) VALUES (?, ?)", id, millis);
    }

    /** The expired rows, oldest deadline first. */
    public List<Long> ended(long nowMillis, int most) throws SQLException {
        PreparedStatement question =
                table.prepared("SELECT id FROM kvorum_deadlines WHERE millis <= ? ORDER BY millis, id LIMIT ?");
        question.setLong(1, nowMillis);
        question.setInt(2, most);
        List<Long> ids = new ArrayList<>();
        try (ResultSet found = question.executeQuery()) {
            while (found.next()) {
                ids.add(found.getLong(1));
            }
        }
        return ids;
    }

    public void forgetDeadline(long id, long nowMillis) throws SQLException {
        change("DELETE FROM kvorum_deadlines WHERE id = ? AND millis <= ?", id, nowMillis);
    }

    /** Gives the rows that K3s wrote their full TTL, as a restart of K3s does. */
    public void timeForeignRows(long behind, long upTo, long nowMillis) throws SQLException {
        PreparedStatement statement = table.prepared("""
                INSERT INTO kvorum_deadlines (id, millis)
                SELECT kv.id, ? + 1000 * kv.lease FROM kine kv
                WHERE kv.id > ? AND kv.id <= ? AND kv.lease > 0 AND kv.deleted = 0""");
        statement.setLong(1, nowMillis);
        statement.setLong(2, behind);
        statement.setLong(3, upTo);
        statement.executeUpdate();
    }

    private void change(String text, long first, long second) throws SQLException {
        PreparedStatement statement = table.prepared(text);
        statement.setLong(1, first);
        statement.setLong(2, second);
        statement.executeUpdate();
    }
}
