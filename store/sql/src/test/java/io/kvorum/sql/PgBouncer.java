package io.kvorum.sql;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.model.host.DebianPackages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Debian's PgBouncer with transaction pooling. It resets each connection after a transaction, so no session state seems to work. */
final class PgBouncer implements AutoCloseable {
    private static final Path PACKAGE = DebianPackages.root("pgbouncer");
    private static final String PROGRAM = "usr/sbin/pgbouncer";

    private final DatabaseProcess process;

    /** Skips the test if PgBouncer is not installed. */
    PgBouncer(int databasePort) throws Exception {
        assumeTrue(
                Files.isExecutable(PACKAGE.resolve(PROGRAM)),
                "no PgBouncer on this machine; ./check --full provides it");
        process = new DatabaseProcess("pgbouncer");
        Files.writeString(process.directory().resolve("users"), "\"postgres\" \"\"\n");
        configure(databasePort);
        Path root = PACKAGE.getParent() == null ? PACKAGE : process.copy(PACKAGE);
        process.start(root.resolve(PROGRAM).toString(), "config");
        Switchover.await(() -> process.log().contains("process up"));
    }

    int port() {
        return process.port();
    }

    /** The clients keep their connections. */
    void leadTo(int databasePort) throws IOException {
        configure(databasePort);
        process.signal("HUP");
    }

    private void configure(int databasePort) throws IOException {
        Files.writeString(process.directory().resolve("config"), """
                [databases]
                k3s = host=127.0.0.1 port=%d
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = trust
                auth_file = users
                pool_mode = transaction
                server_reset_query_always = 1
                """.formatted(databasePort, process.port()));
    }

    @Override
    public void close() {
        process.close();
    }
}
