package io.kvorum.sql;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.pki.LeafFiles;
import io.kvorum.sql.dialect.MySqlDialect;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.Endpoint;
import io.kvorum.sql.endpoint.TlsFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Debian's MariaDB, or the MySQL that {@code KVORUM_TEST_MYSQLD} names. Each test uses its own database. */
final class MySqlServer implements DatabaseServer {
    private static final Path MARIADB = Path.of("/usr/sbin/mariadbd");
    private static final Duration SET_UP_LIMIT = Duration.ofMinutes(2);

    private final DatabaseProcess process = new DatabaseProcess("mysql");
    private final Path program;
    private final List<String> options;
    private final ClientKeys keys;
    private final LeafFiles certificate;
    private int databases;

    private MySqlServer(Path program, List<String> options) {
        this.options = options;
        this.program = program;
        keys = ClientKeys.in(process.directory().resolve("keys"));
        certificate = process.certificate(keys.authority());
        if (program.equals(MARIADB)) {
            process.run(
                    SET_UP_LIMIT,
                    "mariadb-install-db",
                    "--no-defaults",
                    "--auth-root-authentication-method=normal",
                    "--skip-test-db",
                    "--datadir=" + data());
        } else {
            process.run(
                    SET_UP_LIMIT, program.toString(), "--no-defaults", "--initialize-insecure", "--datadir=" + data());
        }
        start();
    }

    private String data() {
        return process.directory().resolve("data").toString();
    }

    /** Skips the test if the server is not installed. */
    static MySqlServer started(String... options) {
        String own = System.getenv("KVORUM_TEST_MYSQLD");
        Path program = own == null ? MARIADB : Path.of(own);
        assumeTrue(
                Files.isExecutable(program),
                "no MariaDB on this machine: apt-get install mariadb-server-core mariadb-client-core");
        return new MySqlServer(program, List.of(options));
    }

    @Override
    public void start() {
        Stream<String> command = Stream.of(
                program.toString(),
                "--no-defaults",
                "--datadir=" + data(),
                "--bind-address=127.0.0.1",
                "--loose-mysqlx=0",
                "--port=" + process.port(),
                "--socket=" + socket(),
                "--ssl-cert=" + certificate.certificateFile(),
                "--ssl-key=" + certificate.keyFile(),
                "--ssl-ca=" + process.directory().resolve("authority"),
                "--pid-file=" + process.directory().resolve("pid"));
        process.start(Stream.concat(command, options.stream()).toArray(String[]::new));
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        MySqlDialect dialect = new MySqlDialect(datastore("root", "mysql"));
        while (true) {
            try {
                dialect.connect().close();
                return;
            } catch (SQLException e) {
                if (System.nanoTime() > deadline || !process.isAlive()) {
                    throw new AssertionError("the database server does not start: " + process.log(), e);
                }
                LockSupport.parkNanos(50_000_000);
            }
        }
    }

    int port() {
        return process.port();
    }

    /** Runs a statement, and returns the first value of a SELECT. */
    String query(String sql) throws SQLException {
        try (var dialect = new MySqlDialect(datastore("root", "mysql"));
                Connection connection = dialect.connect();
                Statement statement = connection.createStatement()) {
            if (!sql.startsWith("SELECT")) {
                statement.execute(sql);
                return "";
            }
            try (ResultSet rows = statement.executeQuery(sql)) {
                return rows.next() ? rows.getString(1) : "";
            }
        }
    }

    Path socket() {
        return process.directory().resolve("socket");
    }

    @Override
    public void kill() {
        process.kill();
    }

    @Override
    public void pause() {
        process.signal("STOP");
    }

    @Override
    public void resume() {
        process.signal("CONT");
    }

    @Override
    public Datastore.MySql nextDatabase() {
        return nextDatabase("root");
    }

    /** @param account {@code user:password} */
    Datastore.MySql nextDatabase(String account) {
        databases++;
        return datastore(account, "test" + databases);
    }

    private Datastore.MySql datastore(String account, String database) {
        return at(account + "@tcp(127.0.0.1:" + process.port() + ")/" + database);
    }

    static Datastore.MySql at(String address) {
        return new Datastore.MySql(new Endpoint("mysql://" + address), new TlsFiles(null, null, null));
    }

    /** The client's certificate, key and CA. */
    ClientKeys keys() {
        return keys;
    }

    @Override
    public void close() {
        process.close();
    }
}
