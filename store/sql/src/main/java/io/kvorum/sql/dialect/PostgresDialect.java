package io.kvorum.sql.dialect;

import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.migration.DefaultSchema;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.stream.Stream;
import org.postgresql.Driver;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** PostgreSQL 12 and later. Writers take an advisory lock, and changes are signaled by notifications. */
public final class PostgresDialect implements Dialect {
    private static final Logger LOG = LoggerFactory.getLogger(PostgresDialect.class);

    private static final String DATABASE_MISSING = "3D000";
    private static final String DATABASE_EXISTS = "42P04";
    /** The timeout of schema changes. It is long because migrating a large table of an earlier K3s release rewrites the table. */
    private static final Duration SCHEMA_LIMIT = Duration.ofHours(1);
    /** The advisory lock ID: any number that no other client of this database uses. */
    private static final long WRITER = 0x6b766f72756dL;

    private static final String CHANNEL = "kvorum";
    /**
     * The settings of a session or, with the argument true, of a transaction. With them, a Kvorum server that failed during a transaction
     * blocks other writers for seconds, instead of the two hours of the default TCP keepalive. Commits are durable.
     */
    private static final String SETTINGS = """
            SELECT set_config('lock_timeout', '8s', %1$b), set_config('statement_timeout', '50s', %1$b),
              set_config('idle_in_transaction_session_timeout', '10s', %1$b),
              set_config('tcp_keepalives_idle', '5', %1$b), set_config('tcp_keepalives_interval', '3', %1$b),
              set_config('tcp_keepalives_count', '3', %1$b),
              set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), %1$b);
            """;

    /** Each statement sees the commits of the previous writer. */
    private static final String SESSION =
            SETTINGS.formatted(false) + "SET default_transaction_isolation = 'read committed'";

    private static final String IS_READ_ONLY = "current_setting('transaction_read_only')::boolean::int";
    private static final String LOCK = "SELECT " + IS_READ_ONLY + " AS is_read_only, pg_advisory_xact_lock(?)";

    /** A pooler may run each transaction in another session. */
    private static final List<String> LOCK_IF_POOLED =
            List.of("SET TRANSACTION ISOLATION LEVEL READ COMMITTED;", SETTINGS.formatted(true), LOCK);

    private static final String LOCK_SCRIPT_IF_POOLED = String.join("", LOCK_IF_POOLED);

    /**
     * Creates kine's table, or migrates a table of an earlier K3s release, which has 32-bit IDs and a locale-specific collation. K3s can
     * also read the migrated table.
     */
    private static final String SCHEMA = """
            DO $$ BEGIN
              CREATE TABLE IF NOT EXISTS kine (
                id BIGSERIAL PRIMARY KEY,
                name TEXT COLLATE "C",
                created INTEGER,
                deleted INTEGER,
                create_revision BIGINT,
                prev_revision BIGINT,
                lease INTEGER,
                value BYTEA,
                old_value BYTEA);
              IF EXISTS (SELECT 1 FROM pg_attribute WHERE attrelid = 'kine'::regclass AND attname = 'id'
                  AND atttypid = 'int4'::regtype) THEN
                ALTER TABLE kine ALTER id TYPE BIGINT, ALTER create_revision TYPE BIGINT, ALTER prev_revision TYPE BIGINT;
                ALTER SEQUENCE kine_id_seq AS BIGINT;
              END IF;
              IF EXISTS (SELECT 1 FROM pg_attribute WHERE attrelid = 'kine'::regclass AND attname = 'name'
                  AND attcollation NOT IN (SELECT oid FROM pg_collation WHERE collname = 'C')) THEN
                ALTER TABLE kine ALTER name TYPE TEXT COLLATE "C";
              END IF;
              CREATE INDEX IF NOT EXISTS kine_name_index ON kine (name);
              CREATE INDEX IF NOT EXISTS kine_name_id_index ON kine (name, id);
              CREATE INDEX IF NOT EXISTS kine_id_deleted_index ON kine (id, deleted);
              CREATE INDEX IF NOT EXISTS kine_prev_revision_index ON kine (prev_revision);
              CREATE UNIQUE INDEX IF NOT EXISTS kine_name_prev_revision_uindex ON kine (name, prev_revision);
              CREATE INDEX IF NOT EXISTS kine_list_query_index ON kine (name, id DESC, deleted);
            END $$
            """;

    private final Driver driver = new Driver();
    private final PostgresAddress address;
    private final Properties properties;
    private volatile String database;
    private volatile boolean isSearchPathIgnored;
    /** True once a pooler was seen. Session settings, named statements and notifications are then not used. */
    private volatile boolean isPooled;
    /** Identifies the connection that wrote last, because a server need not poll for its own writes. */
    private volatile int ownWriter;

    public PostgresDialect(Datastore.PostgreSql datastore) {
        address = PostgresAddress.of(datastore.endpoint());
        properties = PostgresProperties.of(address, datastore.tls(), System.getenv());
        database = address.database();
    }

    @Override
    public void prepare() throws SQLException {
        findDatabase();
        selectSchema();
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            connection.setNetworkTimeout(Runnable::run, Math.toIntExact(SCHEMA_LIMIT.toMillis()));
            beginWriting(connection);
            statement.execute("SET LOCAL statement_timeout = " + SCHEMA_LIMIT.toMillis());
            statement.execute(SCHEMA);
            if (!isSearchPathIgnored) {
                statement.execute("CREATE TABLE IF NOT EXISTS " + DefaultSchema.MARKER + " ()");
            }
            connection.commit();
        }
    }

    /** Finds the database by its exact or lower-case name, or creates it with the lower-case name, as K3s does. */
    private void findDatabase() throws SQLException {
        if (!exists(database)) {
            String lowerCase = database.toLowerCase(Locale.ROOT);
            if (lowerCase.equals(database) || !exists(lowerCase)) {
                createDatabase(lowerCase);
            }
            database = lowerCase;
        }
    }

    private boolean exists(String name) throws SQLException {
        try {
            connect(name, properties).close();
            return true;
        } catch (SQLException e) {
            if (!DATABASE_MISSING.equals(e.getSQLState())) {
                throw e;
            }
            return false;
        }
    }

    private void selectSchema() throws SQLException {
        Properties withoutPath = (Properties) properties.clone();
        if (withoutPath.remove(PostgresProperties.SEARCH_PATH) == null) {
            return;
        }
        try (Connection named = connect();
                Connection standard = connect(database, withoutPath)) {
            if (DefaultSchema.hasCluster(named, standard)) {
                LOG.atWarn().log("ignoring search_path: this cluster is stored in the default schema");
                properties.remove(PostgresProperties.SEARCH_PATH);
                isSearchPathIgnored = true;
            }
        }
    }

    @Override
    public String describe(SQLException e) {
        return failure(e).describe(address.toString(), e);
    }

    @Override
    public Connection connect() throws SQLException {
        return connect(database, properties);
    }

    private Connection connect(String name, Properties settings) throws SQLException {
        boolean wasPooled = isPooled;
        Properties own = new Properties();
        own.putAll(settings);
        own.setProperty("PGDBNAME", name);
        if (wasPooled) {
            own.setProperty("prepareThreshold", "0");
        }
        Connection connection = driver.connect("jdbc:postgresql://" + address.hosts() + "/", own);
        if (connection == null) {
            throw new SQLException("the address " + address + " is not a PostgreSQL address");
        }
        try (Statement statement = connection.createStatement()) {
            if (wasPooled) {
                return connection;
            }
            if (isOwnSession(statement)) {
                boolean ignored = statement.execute(SESSION);
                return connection;
            }
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
        connection.close();
        isPooled = true;
        return connect(name, settings);
    }

    /** A pooler, such as PgBouncer, invents the process ID that a client gets at its login. */
    private static boolean isOwnSession(Statement statement) throws SQLException {
        try (ResultSet backend = statement.executeQuery("SELECT pg_backend_pid()")) {
            return backend.next()
                    && backend.getInt(1)
                            == statement
                                    .getConnection()
                                    .unwrap(PGConnection.class)
                                    .getBackendPID();
        }
    }

    private void createDatabase(String name) throws SQLException {
        try (Connection connection = connect("postgres", properties);
                Statement statement = connection.createStatement()) {
            boolean ignored = statement.execute("CREATE DATABASE \"" + name.replace("\"", "\"\"") + "\"");
        } catch (SQLException e) {
            // Another server may have created the database first.
            if (!DATABASE_EXISTS.equals(e.getSQLState()) && failure(e) != Failure.CONFLICT) {
                throw e;
            }
        }
    }

    /** Returns no statements: {@code prepare} has already created the table, with a separate timeout. */
    @Override
    public List<String> schema() {
        return List.of();
    }

    @Override
    public void beginWriting(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        try (PreparedStatement statement = connection.prepareStatement(isPooled ? LOCK_SCRIPT_IF_POOLED : LOCK)) {
            statement.setLong(1, WRITER);
            boolean ignored = statement.execute();
            for (int result = 1; isPooled && result < LOCK_IF_POOLED.size(); result++) {
                ignored = statement.getMoreResults();
            }
            ResultSet lock = statement.getResultSet();
            if (lock.next() && lock.getInt("is_read_only") != 0) {
                throw NotThePrimary.readOnly();
            }
        }
    }

    @Override
    public String isReadOnly() {
        return IS_READ_ONLY;
    }

    /** Advances the sequence, because K3s takes its row IDs from it. */
    @Override
    public void added(Connection connection, long newest) throws SQLException {
        ownWriter = connection.unwrap(PGConnection.class).getBackendPID();
        try (PreparedStatement statement =
                connection.prepareStatement("SELECT setval('kine_id_seq', ?), pg_notify('" + CHANNEL + "', '')")) {
            statement.setLong(1, newest);
            boolean ignored = statement.execute();
        }
    }

    @Override
    public Failure failure(SQLException e) {
        String state = e.getSQLState();
        if (state == null) {
            return Failure.OTHER;
        }
        return switch (state) {
            case "23505" -> Failure.CONFLICT;
            case "53100" -> Failure.FULL;
            case "XX001", "XX002" -> Failure.DAMAGED;
            case "55P03", "57014", "40P01", "40001" -> Failure.LOCKED;
            // stopping, crashed, starting, too many clients, idle for too long, a standby
            case "57P01", "57P02", "57P03", "57P05", "53300", "25P03", "25006" -> Failure.AWAY;
            default -> state.startsWith("08") ? Failure.AWAY : Failure.OTHER;
        };
    }

    @Override
    public long sizeBytes(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("SELECT pg_total_relation_size('kine')")) {
            return found.next() ? found.getLong(1) : 0;
        }
    }

    @Override
    public boolean isShared() {
        return true;
    }

    /**
     * Waits for a notification from another server. The first call only starts listening and returns immediately, because there may be
     * earlier changes.
     */
    @Override
    public void awaitChanges(Connection connection, Duration atMost) throws SQLException, InterruptedException {
        if (isPooled) {
            Dialect.super.awaitChanges(connection, atMost);
            return;
        }
        try (Statement statement = connection.createStatement()) {
            if (!isListening(statement)) {
                boolean ignored = statement.execute("LISTEN " + CHANNEL);
                return;
            }
        }
        PGConnection listening = connection.unwrap(PGConnection.class);
        long deadline = System.nanoTime() + atMost.toNanos();
        boolean hasNews = false;
        for (long left = atMost.toMillis(); left > 0 && !hasNews; left = millisUntil(deadline)) {
            PGNotification[] heard = listening.getNotifications(Math.clamp(left, 1, Integer.MAX_VALUE));
            hasNews = heard != null && Stream.of(heard).anyMatch(each -> each.getPID() != ownWriter);
        }
    }

    private static long millisUntil(long deadline) {
        return Duration.ofNanos(deadline - System.nanoTime()).toMillis();
    }

    private static boolean isListening(Statement statement) throws SQLException {
        try (ResultSet found = statement.executeQuery("SELECT 1 FROM pg_listening_channels()")) {
            return found.next();
        }
    }
}
