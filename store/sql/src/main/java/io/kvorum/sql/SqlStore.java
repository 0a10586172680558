package io.kvorum.sql;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.OperatorError;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyPage;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.mvcc.statemachine.ReadBudget;
import io.kvorum.sql.dialect.Dialect;
import io.kvorum.sql.dialect.MySqlDialect;
import io.kvorum.sql.dialect.PostgresDialect;
import io.kvorum.sql.dialect.SqliteDialect;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.table.KineTable;
import io.kvorum.sql.table.MetadataTables;
import io.kvorum.sql.table.MetadataTables.Fact;
import io.kvorum.sql.table.SeenChange;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.LeadershipListeners;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.StoreStatus;
import io.kvorum.store.WatchRequest;
import io.kvorum.store.WatchStream;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The store on kine's table in a SQL database, compatible with K3s. Thread-safe.
 *
 * <pre>
 *   writes: callers -> {@link Writer} (one thread, one transaction for all queued writes) -> {@link ChangeFeed} -> watchers
 *   reads:  callers -> {@code ReaderPool} (a few connections)
 *   other servers' writes: {@link ChangeTail} -> {@link ChangeFeed} -> watchers
 * </pre>
 */
public final class SqlStore implements Store {
    private final SqlSettings settings;
    private final InstantSource clock;
    private final Dialect dialect;
    private final Database database;
    private final ChangeFeed feed;
    private final Writer writer;
    private final LeadershipListeners listeners = new LeadershipListeners();
    private final Election election;
    private final FileShrinker shrinker;
    private final TableMaintenance upkeep;
    private final ChangeTail changeTail;
    private final AtomicInteger compactionHolds = new AtomicInteger();

    /** @param table an existing table, with the connection to use for writes */
    private SqlStore(KineTable table, SqlSettings settings, InstantSource clock) throws SQLException {
        this.settings = settings;
        this.clock = clock;
        dialect = table.dialect();
        database = new Database(dialect, settings, clock);
        feed = new ChangeFeed(database, settings, table.newest(), table.compacted());
        table.connection().commit();
        writer = new Writer(table, database, feed, clock, settings);
        election = new Election(writer, listeners, System::nanoTime, dialect.isShared());
        shrinker = new FileShrinker(writer);
        upkeep = new TableMaintenance(
                new CompactionSweep(database, writer),
                shrinker,
                new AlarmReset(writer, settings.quotaBytes(), clock),
                writer,
                election);
        changeTail = new ChangeTail(dialect, feed);
    }

    /**
     * Opens the database and creates missing tables.
     *
     * @throws OperatorError if the database cannot be used
     * @throws StoreException if it does not respond; the call may be retried
     */
    public static SqlStore open(Datastore datastore, SqlSettings settings, InstantSource clock) {
        return switch (datastore) {
            case Datastore.Sqlite sqlite -> open(new SqliteDialect(sqlite.file()), settings, clock);
            case Datastore.PostgreSql server -> open(new PostgresDialect(server), settings, clock);
            case Datastore.MySql server -> open(new MySqlDialect(server), settings, clock);
        };
    }

    static SqlStore open(Dialect dialect, SqlSettings settings, InstantSource clock) {
        KineTable table = null;
        try {
            dialect.prepare();
            table = new KineTable(dialect.connect(), dialect);
            makeMissing(table);
            SqlStore store = new SqlStore(table, settings, clock);
            store.start();
            return store;
        } catch (SQLException e) {
            if (table != null) {
                table.closeQuietly();
            }
            dialect.close();
            String what = dialect.describe(e);
            throw switch (dialect.failure(e)) {
                case AWAY -> new StoreException.NoQuorum(clock.instant(), what);
                // another server may be changing a large table
                case LOCKED -> dialect.isShared() ? new StoreException.Occupied(what) : new OperatorError(what, e);
                case CONFLICT, FULL, DAMAGED, OTHER -> new OperatorError(what, e);
            };
        }
    }

    private static void makeMissing(KineTable table) throws SQLException {
        table.connection().setAutoCommit(false);
        table.dialect().beginWriting(table.connection());
        try (Statement statement = table.connection().createStatement()) {
            for (String text : table.dialect().schema()) {
                statement.execute(text);
            }
            for (String text : MetadataTables.SCHEMA) {
                statement.execute(text);
            }
        }
        // MySQL commits and releases the write lock whenever it creates a table
        table.dialect().beginWriting(table.connection());
        if (!table.hasHistory()) {
            table.beginHistory();
        }
        table.connection().commit();
    }

    private void start() {
        writer.start();
        election.start();
        upkeep.start();
        if (dialect.isShared()) {
            changeTail.start();
        }
    }

    /** Like {@link #status()}, with the fields that only a SQL store has. */
    public DatabaseStatus databaseStatus() {
        return database.read(table -> new DatabaseStatus(
                status(),
                dialect.sizeBytes(table.connection()),
                Math.max(0, feed.compacted() - 1 - new MetadataTables(table).read(Fact.SWEPT))));
    }

    public FileShrinker shrinker() {
        return shrinker;
    }

    /** Returns true if the quota was exceeded, so that puts are rejected until the alarm is disarmed. */
    public boolean isAlarmOn() {
        return settings.quotaBytes() != SqlSettings.NO_QUOTA
                && database.read(table -> new MetadataTables(table).read(Fact.NO_SPACE)) != 0;
    }

    /** Disarms the alarm. The next put raises it again if the quota is still exceeded. */
    public void endAlarm() {
        writer.write(turn -> {
            turn.facts().write(Fact.NO_SPACE, 0);
            return turn.newest();
        });
    }

    /** @throws StoreException.Stopped if the store serves nothing until a restart; not thrown during an outage of the database */
    @Override
    public void rejectIfStopped() {
        database.rejectIfStopped();
    }

    @Override
    public void stopIfPresent(Key key, String reason) {
        writer.stopIfPresent(key, reason);
    }

    /** The newest change that a client can have seen through this server; empty before the first. */
    public Optional<SeenChange> lastSeen() {
        return feed.lastSeen();
    }

    /**
     * Sets the listener for the last change of each SQLite commit, which runs after the sync and before the response. It must be fast and
     * must not throw. Has no effect on a database server.
     */
    public void onLocalCommit(Consumer<SeenChange> listener) {
        if (!dialect.isShared()) {
            feed.onSeen(listener);
        }
    }

    /**
     * Checks that the database contains a change that clients saw before this server started. If the change is missing, an older copy of
     * the database was restored: the revision is then bumped far past that change and the history is compacted, so that clients relist.
     */
    public void goOnBehind(SeenChange seen) {
        writer.write(new RevisionBump(seen));
    }

    @Override
    public Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency) {
        if (consistency == Consistency.LINEARIZABLE) {
            readBarrier();
        }
        Read<OperationResult.OfRange> read = read(range.at(), (table, at) -> {
            if (!range.range().isSingle()) {
                table.charge(range, at, new ReadBudget());
            }
            return table.range(range, at);
        });
        return new Revisioned<>(read.newest(), read.result());
    }

    @Override
    public KeyPage page(KeyRange range, Revision at, KeyPage.Limit limit) {
        return read(at, (table, revision) -> table.page(range, revision, limit)).result();
    }

    private interface Query<T> {
        T at(KineTable table, long revision) throws SQLException;
    }

    private record Read<T>(Revision newest, T result) {}

    private <T> Read<T> read(Revision asked, Query<T> query) {
        while (true) {
            Revision now = new Revision(feed.newest());
            Revision at = asked.equals(Revision.ZERO) ? now : asked;
            database.rejectIfStopped();
            if (now.isBefore(at)) {
                throw new StoreException.FutureRevision(at, now);
            }
            rejectCompacted(asked);
            // rows up to a revision never change until it is compacted, so several statements see the same state
            T result = feed.readHistory(at.value(), table -> query.at(table, at.value()));
            rejectCompacted(asked);
            if (at.value() >= feed.compacted()) {
                return new Read<>(now, result);
            }
        }
    }

    private void rejectCompacted(Revision asked) {
        long compacted = feed.compacted();
        if (!asked.equals(Revision.ZERO) && asked.value() < compacted) {
            throw new StoreException.Compacted(new Revision(compacted));
        }
    }

    @Override
    public Revisioned<OperationResult.OfTxn> txn(Operation.Txn txn, @Nullable Fence fence) {
        database.rejectIfStopped();
        long bytes = TxnSize.bytes(txn);
        if (bytes > settings.maxRequestBytes()) {
            throw new StoreException.TooLarge(bytes, settings.maxRequestBytes());
        }
        return writer.write(ClientTxn.of(txn, fence));
    }

    @Override
    public void compact(Revision revision) {
        database.rejectIfStopped();
        if (compactionHolds.get() == 0) {
            writer.write(turn -> turn.compact(revision));
        }
    }

    /** Makes this store skip compactions, so that the current revision stays readable, until the result is run. */
    public Runnable holdCompaction() {
        compactionHolds.incrementAndGet();
        var isHeld = new AtomicBoolean(true);
        return () -> compactionHolds.addAndGet(isHeld.getAndSet(false) ? -1 : 0);
    }

    @Override
    public WatchStream watch(WatchRequest request) {
        database.rejectIfStopped();
        rejectCompacted(request.start());
        return feed.watches().open(request);
    }

    @Override
    public Revision readBarrier() {
        database.rejectIfStopped();
        if (dialect.isShared()) {
            feed.lookForNews();
        }
        return new Revision(feed.newest());
    }

    @Override
    public Revision readBarrier(Duration timeout) {
        return dialect.isShared()
                ? new BackgroundCall<>(this::readBarrier).await(timeout, database::awaySince)
                : readBarrier();
    }

    @Override
    public StoreStatus status() {
        Instant awaySince = database.awaySince().orElse(null);
        return new StoreStatus(
                new Revision(feed.newest()),
                new Revision(feed.compacted()),
                awaySince,
                awaySince == null ? clock.instant() : awaySince);
    }

    @Override
    public Optional<Instant> leaderlessSince() {
        return database.awaySince();
    }

    @Override
    public Optional<String> trouble() {
        return database.shortage();
    }

    @Override
    public String outageReason() {
        return "no connection to the database";
    }

    @Override
    public void onLeadership(LeadershipListener listener) {
        listeners.listen(listener);
    }

    @Override
    public void close() {
        upkeep.close();
        election.close();
        database.stop();
        changeTail.close();
        feed.watches().stop();
        writer.close();
        listeners.close();
        database.close();
        dialect.close();
    }
}
