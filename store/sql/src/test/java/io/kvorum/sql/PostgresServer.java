package io.kvorum.sql;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.model.host.DebianPackages;
import io.kvorum.pki.LeafFiles;
import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.Endpoint;
import io.kvorum.sql.endpoint.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Debian's PostgreSQL, or the one in the directory KVORUM_POSTGRES, for one test class. Each test takes its own database. */
final class PostgresServer implements DatabaseServer {
    private static final Path PACKAGE = DebianPackages.root("postgresql");
    private static final Path VERSIONS = PACKAGE.resolve("usr/lib/postgresql");
    private static final Duration SET_UP_LIMIT = Duration.ofMinutes(2);

    private final DatabaseProcess process = new DatabaseProcess("postgres");
    private final Path programs;
    private final ClientKeys keys;
    private final LeafFiles certificate;
    private int databases;

    private PostgresServer(Path programs, @Nullable PostgresServer primary) {
        boolean isUnpacked = PACKAGE.getParent() != null && programs.startsWith(PACKAGE);
        this.programs = isUnpacked ? process.copy(PACKAGE).resolve(PACKAGE.relativize(programs)) : programs;
        keys = ClientKeys.in(process.directory().resolve("keys"));
        certificate = process.certificate(keys.authority());
        if (primary == null) {
            run("initdb", "-D", data(), "-U", "postgres", "-A", "trust");
        } else {
            run("pg_basebackup", "-D", data(), "-R", "-c", "fast", "-d", "postgres://postgres@" + primary.address());
        }
        start();
    }

    private void run(String program, String... arguments) {
        process.run(
                SET_UP_LIMIT,
                Stream.concat(Stream.of(programs.resolve(program).toString()), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    /** Starts a streaming replica of this server. */
    PostgresServer replica() {
        return new PostgresServer(installed().orElseThrow(), this);
    }

    void promote() {
        run("pg_ctl", "-D", data(), "promote");
    }

    void awaitReplicationFrom(PostgresServer primary) throws Exception {
        String isDone =
                "SELECT pg_last_wal_replay_lsn() >= '%s'".formatted(primary.query("SELECT pg_current_wal_lsn()"));
        Switchover.await(() -> query(isDone).equals("t"));
    }

    /** Runs a statement, and returns the first value of its result. */
    String query(String sql) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            return statement.execute(sql) && statement.getResultSet().next()
                    ? statement.getResultSet().getString(1)
                    : "";
        }
    }

    int port() {
        return process.port();
    }

    String address() {
        return "127.0.0.1:" + process.port();
    }

    /** A connection that a standby accepts too. */
    Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:postgresql://%s/postgres?user=postgres".formatted(address()));
    }

    private String data() {
        return process.directory().resolve("data").toString();
    }

    /** Skips the test if the server is not installed. */
    static PostgresServer started() {
        Optional<Path> programs = installed();
        assumeTrue(programs.isPresent(), "no PostgreSQL on this machine; ./check --full provides it");
        return new PostgresServer(programs.orElseThrow(), null);
    }

    private static Optional<Path> installed() {
        String chosen = System.getenv("KVORUM_POSTGRES");
        if (chosen != null) {
            return Optional.of(Path.of(chosen));
        }
        if (!Files.isDirectory(VERSIONS)) {
            return Optional.empty();
        }
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            return versions.map(version -> version.resolve("bin"))
                    .filter(programs -> Files.isExecutable(programs.resolve("initdb")))
                    .max(Comparator.naturalOrder());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void start() {
        process.start(
                programs.resolve("postgres").toString(),
                "-D",
                data(),
                "-h",
                "127.0.0.1",
                "-p",
                Integer.toString(process.port()),
                "-k",
                process.directory().toString(),
                "-c",
                "ssl=on",
                "-c",
                "ssl_cert_file=" + certificate.certificateFile(),
                "-c",
                "ssl_key_file=" + certificate.keyFile(),
                "-c",
                "ssl_ca_file=" + process.directory().resolve("authority"));
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        while (true) {
            try {
                connect().close();
                return;
            } catch (SQLException e) {
                if (System.nanoTime() > deadline || !process.isAlive()) {
                    process.kill();
                    throw new AssertionError("PostgreSQL does not start: " + process.log(), e);
                }
                LockSupport.parkNanos(50_000_000);
            }
        }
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
    public Datastore.PostgreSql nextDatabase() {
        databases++;
        return datastore("test" + databases);
    }

    Datastore.PostgreSql datastore(String database) {
        return at(port(), database);
    }

    static Datastore.PostgreSql at(int port, String database) {
        return new Datastore.PostgreSql(
                new Endpoint("postgres://postgres@127.0.0.1:" + port + "/" + database), new TlsFiles(null, null, null));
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
