package io.kvorum.sql;

import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.store.Store;
import java.time.InstantSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.TestInstance;

/** Provides one database server per test class and one database per test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OnDatabaseServer {
    private @Nullable DatabaseServer server;
    private Datastore database;

    /** Skips the tests if the server is not installed. */
    abstract DatabaseServer startServer();

    @BeforeAll
    void start() {
        server = startServer();
    }

    @AfterAll
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    @BeforeEach
    void chooseDatabase() {
        database = server().nextDatabase();
    }

    final DatabaseServer server() {
        return Objects.requireNonNull(server);
    }

    final Datastore database() {
        return database;
    }

    final Store openStore() {
        return SqlStore.open(database, SqlSettings.DEFAULT, InstantSource.system());
    }
}
