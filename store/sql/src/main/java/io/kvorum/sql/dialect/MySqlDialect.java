package io.kvorum.sql.dialect;

import io.kvorum.model.OperatorError;
import io.kvorum.pki.Identity;
import io.kvorum.pki.Pem;
import io.kvorum.pki.PkiException;
import io.kvorum.pki.ReloadableKeyManager;
import io.kvorum.pki.Trust;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.TlsFiles;
import io.netty.handler.ssl.SslContextBuilder;
import io.r2dbc.spi.IsolationLevel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.mariadb.r2dbc.MariadbConnectionConfiguration;
import org.mariadb.r2dbc.MariadbConnectionFactory;
import org.mariadb.r2dbc.SslMode;
import org.mariadb.r2dbc.api.MariadbConnection;
import org.mariadb.r2dbc.client.SimpleClient;
import org.mariadb.r2dbc.message.flow.AuthenticationFlow;
import org.mariadb.r2dbc.util.HostAddress;
import reactor.core.publisher.Mono;
import reactor.netty.resources.ConnectionProvider;

/** MySQL 8.0, MariaDB 10.6 and later. Writers lock a row, and changes are polled ten times per second. */
public final class MySqlDialect implements Dialect {
    /** The timeout of schema changes. It is long because migrating a large table of an earlier K3s release rewrites the table. */
    private static final Duration SCHEMA_LIMIT = Duration.ofHours(1);

    private static final int DATABASE_MISSING = 1049;
    private static final Set<Integer> FULL = Set.of(3, 1021, 1041, 1114);
    private static final Set<Integer> DAMAGED = Set.of(1034, 1035, 1194, 1195, 1712);
    private static final Set<Integer> LOCKED = Set.of(1205, 1213, 3024, 3572);
    /** Server shutdown, too many connections, a read-only replica, or a killed connection. */
    private static final Set<Integer> AWAY = Set.of(1040, 1053, 1077, 1079, 1290, 1317, 1836, 1927, 4031);

    /**
     * The session settings. Statements see earlier commits and wait only seconds for a lock. A Kvorum server that failed during a
     * transaction soon stops blocking other writers; MariaDB can distinguish such a connection from an idle one.
     */
    private static final List<String> SESSION = List.of(
            "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED",
            "SET SESSION innodb_lock_wait_timeout = 8, SESSION lock_wait_timeout = 8, SESSION wait_timeout = 30"
                    + " /*M!100300 , SESSION idle_transaction_timeout = 10 */");

    /**
     * The table definitions. K3s's name column ignores case and trailing spaces, so names are stored as bytes instead: they then sort
     * like keys, and K3s can still read them.
     */
    private static final List<String> TABLES = List.of(
            """
            CREATE TABLE IF NOT EXISTS kine (
              id BIGINT UNSIGNED AUTO_INCREMENT PRIMARY KEY, name VARBINARY(630), created INTEGER, deleted INTEGER,
              create_revision BIGINT UNSIGNED, prev_revision BIGINT UNSIGNED, lease INTEGER,
              value MEDIUMBLOB, old_value MEDIUMBLOB,
              INDEX kine_name_index (name), INDEX kine_name_id_index (name, id),
              INDEX kine_id_deleted_index (id, deleted), INDEX kine_prev_revision_index (prev_revision),
              UNIQUE INDEX kine_name_prev_revision_uindex (name, prev_revision)) ENGINE = InnoDB""",
            "CREATE TABLE IF NOT EXISTS kvorum_writer (id INTEGER PRIMARY KEY) ENGINE = InnoDB",
            "INSERT IGNORE INTO kvorum_writer VALUES (1)");

    private static final String OLD_COLUMNS = """
            SELECT COUNT(*) FROM information_schema.columns WHERE table_schema = DATABASE() AND table_name = 'kine'
              AND (column_name = 'name' AND data_type <> 'varbinary' OR column_name = 'id' AND data_type <> 'bigint')""";

    private static final String NEW_COLUMNS = """
            ALTER TABLE kine MODIFY id BIGINT UNSIGNED AUTO_INCREMENT, MODIFY name VARBINARY(630),
              MODIFY create_revision BIGINT UNSIGNED, MODIFY prev_revision BIGINT UNSIGNED""";

    private final MySqlAddress address;
    private final TlsFiles tls;
    private final MySqlLoop loop = new MySqlLoop();

    public MySqlDialect(Datastore.MySql datastore) {
        tls = datastore.tls();
        address = MySqlAddress.of(datastore.endpoint(), !tls.isNone());
    }

    @Override
    public void prepare() throws SQLException {
        try (Connection connection = connectOrCreate();
                Statement statement = connection.createStatement()) {
            for (String text : TABLES) {
                statement.execute(text);
            }
            if (number(statement, OLD_COLUMNS) > 0) {
                statement.execute(NEW_COLUMNS);
            }
            addIndex(statement, "kine_id_deleted_index", "id, deleted");
            addIndex(statement, "kine_prev_revision_index", "prev_revision");
        }
    }

    private Connection connectOrCreate() throws SQLException {
        try {
            return connectToPrimary(address.database(), SCHEMA_LIMIT);
        } catch (SQLException e) {
            if (e.getErrorCode() != DATABASE_MISSING && !MySqlConnection.isLoginRejected(e)) {
                throw e;
            }
            try (Connection connection =
                            connectToPrimary(null, address.timeouts().call());
                    Statement statement = connection.createStatement()) {
                statement.execute(
                        "CREATE DATABASE IF NOT EXISTS `" + address.database().replace("`", "``") + "`");
            } catch (SQLException again) {
                // Without the SQL state of a broken connection, a rejected account stops the startup.
                throw MySqlConnection.isLoginRejected(again) ? new SQLException(again.getMessage(), again) : again;
            }
            return connectToPrimary(address.database(), SCHEMA_LIMIT);
        }
    }

    /** A read-only server would accept an administrator's changes, which its primary never gets. */
    private Connection connectToPrimary(@Nullable String database, Duration limit) throws SQLException {
        Connection connection = connect(database, limit);
        try (Statement statement = connection.createStatement()) {
            if (number(statement, "SELECT " + isReadOnly()) != 0) {
                throw NotThePrimary.readOnly();
            }
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** Adds an index if it is missing, because earlier K3s releases created fewer indexes. */
    private static void addIndex(Statement statement, String name, String columns) throws SQLException {
        String question = "SELECT COUNT(*) FROM information_schema.statistics"
                + " WHERE table_schema = DATABASE() AND table_name = 'kine' AND index_name = '" + name + "'";
        if (number(statement, question) == 0) {
            statement.execute("CREATE INDEX " + name + " ON kine (" + columns + ")");
        }
    }

    private static long number(Statement statement, String question) throws SQLException {
        try (ResultSet answer = statement.executeQuery(question)) {
            return answer.next() ? answer.getLong(1) : 0;
        }
    }

    @Override
    public String describe(SQLException e) {
        return failure(e).describe(address.toString(), e);
    }

    @Override
    public Connection connect() throws SQLException {
        return connect(address.database(), address.timeouts().call());
    }

    private Connection connect(@Nullable String database, Duration limit) throws SQLException {
        Connection connection = MySqlConnection.open(
                connecting(configuration(database)),
                address.timeouts().connect().plus(address.timeouts().call()),
                limit);
        try (Statement statement = connection.createStatement()) {
            for (String text : address.session()) {
                statement.execute(text);
            }
            for (String text : SESSION) {
                statement.execute(text);
            }
            return connection;
        } catch (SQLException e) {
            connection.close();
            throw e;
        }
    }

    /** Uses the host's resolver. The driver has its own, which ignores nsswitch.conf and falls back to public name servers. */
    private Mono<MariadbConnection> connecting(MariadbConnectionConfiguration settings) {
        if (!address.socket().isEmpty()) {
            return new MariadbConnectionFactory(settings).create();
        }
        var resolved = new InetSocketAddress(address.host(), address.port());
        if (resolved.isUnresolved()) {
            return Mono.error(new UnknownHostException("cannot resolve " + address.host()));
        }
        var named = new HostAddress(address.host(), address.port());
        return SimpleClient.connect(ConnectionProvider.newConnection(), resolved, named, settings, new ReentrantLock())
                .delayUntil(client -> AuthenticationFlow.exchange(client, settings, named))
                .doOnNext(client -> client.getContext().setInitialized())
                .delayUntil(client -> MariadbConnectionFactory.setSessionVariables(settings, client))
                .map(client ->
                        new org.mariadb.r2dbc.MariadbConnection(client, IsolationLevel.READ_COMMITTED, settings));
    }

    private MariadbConnectionConfiguration configuration(@Nullable String database) {
        MariadbConnectionConfiguration.Builder built = MariadbConnectionConfiguration.builder()
                .username(address.account().user())
                .password(address.account().password())
                .connectTimeout(address.timeouts().connect())
                .tcpKeepAlive(true)
                .useServerPrepStmts(true)
                .allowPublicKeyRetrieval(true)
                .loopResources(loop);
        if (database != null) {
            built.database(database);
        }
        if (address.socket().isEmpty()) {
            built.host(address.host()).port(address.port());
        } else {
            built.socket(address.socket());
        }
        SslMode mode = encryption();
        built.sslMode(mode);
        if (mode != SslMode.DISABLE) {
            // the driver requires a trust store before it allows customizing one
            built.fallbackToSystemTrustStore(true).sslContextBuilderCustomizer(this::withFiles);
        }
        return built.build();
    }

    private SslMode encryption() {
        return switch (address.encryption()) {
            case "" -> tls.isNone() ? SslMode.DISABLE : SslMode.VERIFY_FULL;
            case "false" -> SslMode.DISABLE;
            case "true" -> SslMode.VERIFY_FULL;
            case "skip-verify" -> SslMode.TRUST;
            default ->
                throw new OperatorError(
                        "--datastore-endpoint: tls= must be true, false or skip-verify; to use custom certificates, set "
                                + "--datastore-cafile, --datastore-certfile and --datastore-keyfile");
        };
    }

    private SslContextBuilder withFiles(SslContextBuilder built) {
        try {
            Path authority = tls.authority();
            if (authority != null) {
                built.trustManager(Trust.in(Pem.certificates(authority)));
            }
            Path certificate = tls.certificate();
            Path key = tls.key();
            if (certificate != null && key != null) {
                built.keyManager(new ReloadableKeyManager(new Identity(
                        Pem.keyPairIn(Files.readString(key)).getPrivate(), Pem.certificates(certificate))));
            }
            return built;
        } catch (PkiException | IOException e) {
            throw new OperatorError("failed to load the TLS files for the database: " + e.getMessage(), e);
        }
    }

    /** Returns no statements: the tables are created earlier, because MySQL commits the current transaction when it creates a table. */
    @Override
    public List<String> schema() {
        return List.of();
    }

    @Override
    public void beginWriting(Connection connection) throws SQLException {
        connection.setAutoCommit(false);
        try (PreparedStatement statement = connection.prepareStatement(
                        "SELECT " + isReadOnly() + " FROM kvorum_writer WHERE id = 1 FOR UPDATE");
                ResultSet row = statement.executeQuery()) {
            if (!row.next()) {
                throw new SQLException("the row of the table kvorum_writer is missing; restart this server");
            }
            if (row.getLong(1) != 0) {
                throw NotThePrimary.readOnly();
            }
        }
    }

    /** The text form also covers versions in which the variable is an enumeration. */
    @Override
    public String isReadOnly() {
        return "CONCAT(@@global.read_only) NOT IN ('0', 'OFF') OR CONCAT(@@global.innodb_read_only) NOT IN ('0', 'OFF')";
    }

    @Override
    public Failure failure(SQLException e) {
        int code = e.getErrorCode();
        if (code == 1062) {
            return Failure.CONFLICT;
        }
        if (FULL.contains(code)) {
            return Failure.FULL;
        }
        if (DAMAGED.contains(code)) {
            return Failure.DAMAGED;
        }
        if (LOCKED.contains(code)) {
            return Failure.LOCKED;
        }
        boolean isBroken = String.valueOf(e.getSQLState()).startsWith("08");
        return isBroken || AWAY.contains(code) ? Failure.AWAY : Failure.OTHER;
    }

    @Override
    public long sizeBytes(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            return number(statement, """
                    SELECT data_length + index_length FROM information_schema.tables
                    WHERE table_schema = DATABASE() AND table_name = 'kine'""");
        }
    }

    @Override
    public boolean isShared() {
        return true;
    }

    @Override
    public void close() {
        loop.dispose();
    }
}
