package io.kvorum.sql.table;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.KeyPage;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.mvcc.statemachine.RangeSelection;
import io.kvorum.mvcc.statemachine.ReadBudget;
import io.kvorum.sql.dialect.Dialect;
import io.kvorum.sql.dialect.NotThePrimary;
import io.kvorum.store.StoreException;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accesses kine's table through one connection. Not thread-safe. */
public final class KineTable {
    private static final Logger LOG = LoggerFactory.getLogger(KineTable.class);
    /** Limits the values that are read or inserted at once, because a row may have megabytes. */
    private static final long MAX_BYTES_AT_ONCE = 4 << 20;
    /** Up to this many rows are read without checking their sizes first. */
    private static final int FEW_ROWS = 4;
    /** The number of keys whose last rows one statement reads. Must be a power of two. */
    private static final int MAX_KEYS_AT_ONCE = 64;
    /** The number of rows that one statement inserts, because databases limit the number of parameters. */
    private static final int MAX_ROWS_AT_ONCE = 128;
    /** The number of rows that one statement deletes, because client writes wait for it. */
    public static final int MAX_REMOVED_AT_ONCE = 20;

    /** Reads the latest writes, including those of the current transaction. */
    public static final long NEWEST = Long.MAX_VALUE;

    private static final String COLUMNS =
            "kv.id, kv.name, kv.created, kv.deleted, kv.create_revision, kv.prev_revision, kv.lease, kv.value";
    private static final String COLUMNS_WITHOUT_VALUE = COLUMNS.replace("kv.value", "NULL");
    /** More rows than a {@link ReadBudget} admits, however small they are. */
    private static final long MAX_SIZED_ROWS = 1_000_000;
    /**
     * Selects the keys at one revision: the rows up to that revision that are not deletions and were not yet replaced. Each row's {@code
     * prev_revision} names the row that it replaces, so the unique index serves every lookup of one key.
     */
    private static final String STANDING = """
             AND kv.id <= ? AND kv.deleted = 0 AND kv.name <> 'compact_rev_key'
              AND NOT EXISTS (SELECT 1 FROM kine later
                WHERE later.name = kv.name AND later.prev_revision = kv.id AND later.id <= ?)""";

    private static final String COMPACTED = "SELECT MAX(prev_revision) FROM kine WHERE name = 'compact_rev_key'";

    private static final String INSERT = """
            INSERT INTO kine (id, name, created, deleted, create_revision, prev_revision, lease, value, old_value)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)""";

    private final Connection connection;
    private final Dialect dialect;
    private final KeyNames names;
    private final PageCounts pageCounts;
    private final Map<String, PreparedStatement> statements = new HashMap<>();
    private boolean hasWritten;
    private long reached;

    public KineTable(Connection connection, Dialect dialect) {
        this(connection, dialect, new PageCounts());
    }

    /** @param pageCounts the cache of range counts, shared by all readers of pages */
    KineTable(Connection connection, Dialect dialect, PageCounts pageCounts) {
        this.pageCounts = pageCounts;
        this.connection = connection;
        this.dialect = dialect;
        this.names = new KeyNames(dialect);
    }

    public Connection connection() {
        return connection;
    }

    /** The ID of the newest row of any type; 0 in an empty table. */
    public long newest() throws SQLException {
        return number("SELECT MAX(id) FROM kine");
    }

    public long compacted() throws SQLException {
        return number(COMPACTED);
    }

    /** The state of the server that has run one statement. */
    public record Position(long newest, long compacted, boolean isReadOnly) {}

    /** @throws NotThePrimary if a shared database lacks the revision */
    public Position position(long atLeast) throws SQLException {
        PreparedStatement statement =
                prepared("SELECT (SELECT MAX(id) FROM kine), (" + COMPACTED + "), " + dialect.isReadOnly());
        try (ResultSet found = statement.executeQuery()) {
            found.next();
            reached = Math.max(found.getLong(1), found.getLong(2));
            if (dialect.isShared() && reached < atLeast) {
                throw NotThePrimary.lacking(atLeast);
            }
            return new Position(reached, found.getLong(2), found.getLong(3) != 0);
        }
    }

    /** Like {@link #position}, without a statement if this connection has already shown the revision. */
    public void requireRevision(long revision) throws SQLException {
        if (dialect.isShared() && reached < revision) {
            position(revision);
        }
    }

    /** Returns the key's last change up to a revision, which may be a deletion, or null if there is none. */
    @Nullable
    Row last(Key key, long upTo) throws SQLException {
        String name = names.find(key);
        if (name == null || KeyNames.isReserved(name)) {
            return null;
        }
        // ordering a key's rows by prev_revision also orders them by ID
        PreparedStatement statement = prepared("SELECT " + COLUMNS
                + " FROM kine kv WHERE kv.name = ? AND kv.id <= ? ORDER BY kv.prev_revision DESC LIMIT 1");
        statement.setString(1, name);
        statement.setLong(2, upTo);
        try (ResultSet found = statement.executeQuery()) {
            return found.next() ? row(found, key, false) : null;
        }
    }

    /** Returns the last change of each key, in no particular order. */
    List<Row> last(Collection<Key> keys) throws SQLException {
        List<String> wanted = new ArrayList<>();
        for (Key key : keys) {
            String name = names.find(key);
            if (name != null && !KeyNames.isReserved(name)) {
                wanted.add(name);
            }
        }
        List<Row> rows = new ArrayList<>();
        for (int from = 0; from < wanted.size(); from += MAX_KEYS_AT_ONCE) {
            readLast(wanted.subList(from, Math.min(wanted.size(), from + MAX_KEYS_AT_ONCE)), rows);
        }
        return rows;
    }

    /** Uses one lookup in the unique index per name, regardless of its number of rows. */
    private void readLast(List<String> wanted, List<Row> rows) throws SQLException {
        // rounds up to a power of two, so that few statements are prepared; unused parameters are null, which matches
        // no row
        int places = Integer.highestOneBit(2 * wanted.size() - 1);
        String question = dialect.partOfUnion(
                "SELECT " + COLUMNS + " FROM kine kv WHERE kv.name = ? ORDER BY kv.prev_revision DESC LIMIT 1");
        PreparedStatement statement = prepared(String.join(" UNION ALL ", Collections.nCopies(places, question)));
        for (int i = 0; i < places; i++) {
            statement.setString(i + 1, i < wanted.size() ? wanted.get(i) : null);
        }
        try (ResultSet found = statement.executeQuery()) {
            while (found.next()) {
                rows.add(row(found, null, false));
            }
        }
    }

    /** @param last the last change of the requested key; null if there is none */
    static OperationResult.OfRange answer(Operation.Range range, @Nullable Row last) {
        List<KeyValue> items = last == null || last.isDeletion() ? List.of() : List.of(last.toKeyValue());
        return RangeSelection.of(range, items, items.size());
    }

    /** Reads a range at a revision. The caller must first check the size of the read with {@link #charge}. */
    public OperationResult.OfRange range(Operation.Range range, long at) throws SQLException {
        if (range.range().isSingle()) {
            return answer(range, last(new Key(range.range().start()), at));
        }
        long most = RangeSelection.maxNeeded(range);
        List<KeyValue> items = new ArrayList<>();
        for (Row row : standing(
                range.range(), at, most, RangeSelection.needsValues(range) ? COLUMNS : COLUMNS_WITHOUT_VALUE)) {
            items.add(row.toKeyValue());
        }
        return RangeSelection.of(range, items, items.size() < most ? items.size() : count(range.range(), at, items));
    }

    private long count(KeyRange range, long at, List<KeyValue> firstItems) throws SQLException {
        OptionalLong known = at == NEWEST ? OptionalLong.empty() : pageCounts.find(range, at);
        long count = known.isPresent() ? known.getAsLong() : count(range, at);
        if (at != NEWEST) {
            pageCounts.remember(range, at, firstItems, count);
        }
        return count;
    }

    /**
     * Counts the size of the data that {@link #range} would read against the read budget. Drivers buffer a whole result, so the sizes
     * are queried before the data.
     *
     * @throws StoreException.ResponseTooLarge when the data exceeds the budget
     */
    public void charge(Operation.Range range, long at, ReadBudget budget) throws SQLException {
        boolean needsValues = RangeSelection.needsValues(range);
        try {
            sizes(
                    range.range(),
                    at,
                    Math.min(RangeSelection.maxNeeded(range), MAX_SIZED_ROWS),
                    (keyBytes, valueBytes) -> {
                        budget.charge(keyBytes + (needsValues ? valueBytes : 0));
                        return true;
                    });
        } catch (ReadBudget.Exceeded e) {
            throw new StoreException.ResponseTooLarge(String.valueOf(e.getMessage()));
        }
    }

    public KeyPage page(KeyRange range, long at, KeyPage.Limit limit) throws SQLException {
        if (range.isSingle()) {
            return new KeyPage(range(new Operation.Range(range), at).items(), false);
        }
        int[] count = {0};
        long[] bytes = {0};
        boolean isAll = sizes(range, at, limit.items() + 1L, (_, valueBytes) -> {
            boolean fits = count[0] < limit.items() && bytes[0] < limit.bytes();
            if (fits) {
                count[0]++;
                bytes[0] += valueBytes;
            }
            return fits;
        });
        List<KeyValue> items =
                standing(range, at, count[0]).stream().map(Row::toKeyValue).toList();
        return new KeyPage(items, !isAll);
    }

    private interface SizeVisitor {
        boolean visit(long keyBytes, long valueBytes);
    }

    /** @return false if the visitor stopped the scan */
    private boolean sizes(KeyRange range, long at, long most, SizeVisitor visitor) throws SQLException {
        PreparedStatement statement = prepared("SELECT LENGTH(kv.name), COALESCE(LENGTH(kv.value), 0)"
                + standingIn(range) + " ORDER BY kv.name LIMIT ?");
        statement.setLong(bind(statement, range, at), most);
        try (ResultSet found = statement.executeQuery()) {
            while (found.next()) {
                if (!visitor.visit(found.getLong(1), found.getLong(2))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns the rows that are current at a revision, ordered by key. */
    public List<Row> standing(KeyRange range, long at, long most) throws SQLException {
        return standing(range, at, most, COLUMNS);
    }

    private List<Row> standing(KeyRange range, long at, long most, String columns) throws SQLException {
        List<Row> rows = new ArrayList<>();
        if (most > 0) {
            PreparedStatement statement =
                    prepared("SELECT " + columns + standingIn(range) + " ORDER BY kv.name LIMIT ?");
            statement.setLong(bind(statement, range, at), most);
            try (ResultSet found = statement.executeQuery()) {
                while (found.next()) {
                    rows.add(row(found, null, false));
                }
            }
        }
        return rows;
    }

    private long count(KeyRange range, long at) throws SQLException {
        PreparedStatement statement = prepared("SELECT COUNT(*)" + standingIn(range));
        bind(statement, range, at);
        return number(statement);
    }

    private String standingIn(KeyRange range) {
        String toEnd = names.range(range).to() == null ? "" : " AND kv.name < ?";
        return " FROM kine kv WHERE kv.name >= ?" + toEnd + " " + STANDING;
    }

    /** @return the index of the next parameter */
    private int bind(PreparedStatement statement, KeyRange range, long at) throws SQLException {
        KeyNames.Range wanted = names.range(range);
        int place = 1;
        statement.setString(place++, wanted.from());
        if (wanted.to() != null) {
            statement.setString(place++, wanted.to());
        }
        statement.setLong(place++, at);
        statement.setLong(place++, at);
        return place;
    }

    /** The changes after a revision, in order, without kine's internal rows. Returns fewer than requested if they are large. */
    public Changes changes(long behind, long upTo, int maxRows) throws SQLException {
        boolean areFew = Math.min(maxRows, upTo - behind) <= FEW_ROWS;
        return read(behind, areFew ? upTo : lastOfSize(behind, upTo, maxRows), maxRows);
    }

    /** @return the last ID that keeps the rows within the read limit, but at least that of the first row */
    private long lastOfSize(long behind, long upTo, int maxRows) throws SQLException {
        PreparedStatement statement = prepared(
                "SELECT kv.id, COALESCE(LENGTH(kv.value), 0),"
                        + " COALESCE(LENGTH(kv.old_value), 0) FROM kine kv WHERE kv.id > ? AND kv.id <= ? ORDER BY kv.id LIMIT ?");
        statement.setLong(1, behind);
        statement.setLong(2, upTo);
        statement.setLong(3, maxRows);
        long last = behind;
        long bytes = 0;
        try (ResultSet found = statement.executeQuery()) {
            while (found.next()) {
                bytes += found.getLong(2) + found.getLong(3);
                if (bytes > MAX_BYTES_AT_ONCE && last > behind) {
                    return last;
                }
                last = found.getLong(1);
            }
        }
        return upTo;
    }

    private Changes read(long behind, long upTo, int maxRows) throws SQLException {
        PreparedStatement statement = prepared("SELECT " + COLUMNS
                + ", kv.old_value FROM kine kv WHERE kv.id > ? AND kv.id <= ? ORDER BY kv.id LIMIT ?");
        statement.setLong(1, behind);
        statement.setLong(2, upTo);
        statement.setLong(3, maxRows);
        List<Row> rows = new ArrayList<>();
        int seen = 0;
        long last = behind;
        try (ResultSet found = statement.executeQuery()) {
            while (found.next()) {
                seen++;
                last = found.getLong(1);
                if (!KeyNames.isReserved(found.getString(2))) {
                    rows.add(row(found, null, true));
                }
            }
        }
        return new Changes(seen < maxRows ? upTo : last, seen, rows);
    }

    /**
     * A range of changes.
     *
     * @param upTo it contains every change up to and including this revision, if the table has reached that revision
     * @param count the number of rows that were read, including internal ones
     */
    public record Changes(long upTo, int count, List<Row> rows) {}

    private static Row row(ResultSet found, @Nullable Key key, boolean hasOldValue) throws SQLException {
        byte[] old = hasOldValue ? found.getBytes(9) : null;
        return new Row(
                found.getLong(1),
                key == null ? Key.of(found.getString(2)) : key,
                found.getLong(3) != 0,
                found.getLong(4) != 0,
                found.getLong(5),
                found.getLong(6),
                found.getLong(7),
                bytes(found.getBytes(8)),
                old == null ? null : Bytes.wrap(old));
    }

    private static Bytes bytes(byte @Nullable [] value) {
        return value == null ? Bytes.EMPTY : Bytes.wrap(value);
    }

    /** @throws StoreException.Invalid when the table cannot hold such a key */
    void rejectUnwritable(Key key) {
        names.toWrite(key);
    }

    void insert(List<Row> rows) throws SQLException {
        PreparedStatement statement = prepared(INSERT);
        int count = 0;
        long bytes = 0;
        for (Row row : rows) {
            bind(statement, row, names.toWrite(row.key()));
            statement.addBatch();
            count++;
            bytes += row.value().length() + row.oldBytes();
            if (count == MAX_ROWS_AT_ONCE || bytes > MAX_BYTES_AT_ONCE) {
                executeBatch(statement);
                count = 0;
                bytes = 0;
            }
        }
        if (count > 0) {
            executeBatch(statement);
        }
    }

    private static void executeBatch(PreparedStatement statement) throws SQLException {
        try {
            statement.executeBatch();
        } catch (BatchUpdateException e) {
            // the PostgreSQL driver includes the row's value in this exception's message, which would reach clients
            // and the log
            throw e.getCause() instanceof SQLException cause ? cause : e;
        }
    }

    /** Inserts one of kine's internal rows. */
    private void insert(Row row, String name) throws SQLException {
        PreparedStatement statement = prepared(INSERT);
        bind(statement, row, name);
        statement.executeUpdate();
    }

    private static void bind(PreparedStatement statement, Row row, String name) throws SQLException {
        statement.setLong(1, row.id());
        statement.setString(2, name);
        statement.setInt(3, row.isCreation() ? 1 : 0);
        statement.setInt(4, row.isDeletion() ? 1 : 0);
        statement.setLong(5, row.createRevision());
        statement.setLong(6, row.previousId());
        statement.setLong(7, row.ttlSeconds());
        statement.setBytes(8, row.value().toByteArray());
        Bytes old = row.oldValue();
        statement.setBytes(9, old == null ? null : old.toByteArray());
    }

    public boolean hasHistory() throws SQLException {
        return number("SELECT COUNT(*) FROM kine WHERE name = 'compact_rev_key'") > 0;
    }

    /** Inserts K3s's initial row, so that a new store is at revision 1, as in etcd. */
    public void beginHistory() throws SQLException {
        insert(Row.creation(newest() + 1, Key.of(KeyNames.COMPACTED), Bytes.EMPTY, 0, null), KeyNames.COMPACTED);
    }

    /** Inserts a gap row with the last of the skipped IDs, as K3s does. */
    public void insertGap(long id) throws SQLException {
        String name = KeyNames.GAP + id;
        insert(new Row(id, Key.of(name), false, true, 0, 0, 0, Bytes.EMPTY, null), name);
    }

    public void compact(long to) throws SQLException {
        PreparedStatement statement = prepared("UPDATE kine SET prev_revision = ? WHERE name = 'compact_rev_key'");
        statement.setLong(1, to);
        statement.executeUpdate();
    }

    /** Returns the row's key, or null if the row was replaced or is a deletion. */
    public @Nullable Key standingAt(long id) throws SQLException {
        PreparedStatement statement = prepared(
                "SELECT kv.name FROM kine kv WHERE kv.id = ? AND kv.deleted = 0"
                        + " AND NOT EXISTS (SELECT 1 FROM kine later WHERE later.name = kv.name AND later.prev_revision = kv.id)");
        statement.setLong(1, id);
        try (ResultSet found = statement.executeQuery()) {
            return found.next() ? Key.of(found.getString(1)) : null;
        }
    }

    /**
     * Returns the ID of the last of the {@code count} rows that follow the ID {@code behind}. Rows are counted because the old IDs in a
     * K3s table are sparse.
     */
    long lastOfNext(long count, long behind) throws SQLException {
        PreparedStatement statement =
                prepared("SELECT MAX(id) FROM (SELECT id FROM kine WHERE id > ? ORDER BY id LIMIT ?) next_rows");
        statement.setLong(1, behind);
        statement.setLong(2, count);
        return number(statement);
    }

    /**
     * Returns the IDs of the rows that a range of changes replaced and of the deletion rows in that range, ordered by key and then
     * oldest first.
     */
    List<Long> replaced(long behind, long upTo) throws SQLException {
        PreparedStatement statement =
                prepared("SELECT prev_revision, CASE WHEN deleted <> 0 THEN id ELSE 0 END FROM kine"
                        + " WHERE id > ? AND id <= ? AND (prev_revision <> 0 OR deleted <> 0) AND name <> 'compact_rev_key'"
                        + " ORDER BY name, id");
        statement.setLong(1, behind);
        statement.setLong(2, upTo);
        List<Long> ids = new ArrayList<>();
        try (ResultSet found = statement.executeQuery()) {
            while (found.next()) {
                for (int column = 1; column <= 2; column++) {
                    if (found.getLong(column) != 0) {
                        ids.add(found.getLong(column));
                    }
                }
            }
        }
        return ids;
    }

    /** @param ids at most {@link #MAX_REMOVED_AT_ONCE} */
    public void remove(List<Long> ids) throws SQLException {
        PreparedStatement statement = prepared("DELETE FROM kine WHERE id IN ("
                + String.join(", ", Collections.nCopies(MAX_REMOVED_AT_ONCE, "?")) + ")");
        for (int i = 0; i < MAX_REMOVED_AT_ONCE; i++) {
            statement.setLong(i + 1, ids.get(Math.min(i, ids.size() - 1)));
        }
        statement.executeUpdate();
    }

    private long number(String question) throws SQLException {
        return number(prepared(question));
    }

    static long number(PreparedStatement question) throws SQLException {
        try (ResultSet answer = question.executeQuery()) {
            return answer.next() ? answer.getLong(1) : 0;
        }
    }

    /** Returns true if anything was written since the last call. */
    public boolean takeWritten() {
        boolean was = hasWritten;
        hasWritten = false;
        return was;
    }

    public boolean hasWritten() {
        return hasWritten;
    }

    /** @param to the result of {@link #hasWritten} before the writes that need no sync */
    public void resetWritten(boolean to) {
        hasWritten = to;
    }

    PreparedStatement prepared(String text) throws SQLException {
        hasWritten |= !text.startsWith("SELECT") && !text.startsWith("(SELECT");
        PreparedStatement statement = statements.get(text);
        if (statement == null) {
            statement = connection.prepareStatement(text);
            statements.put(text, statement);
        }
        return statement;
    }

    public Dialect dialect() {
        return dialect;
    }

    public void closeQuietly() {
        try {
            connection.close();
        } catch (SQLException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("failed to close a database connection");
        }
    }
}
