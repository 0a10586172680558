package io.kvorum.sql;

import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.sql.endpoint.Endpoint;
import io.kvorum.sql.endpoint.TlsFiles;
import io.kvorum.store.Store;
import io.kvorum.store.testing.KillConformance;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;

/** Tests that a server killed during a transaction does not block the others. */
@Tag("slow")
@Tag("thorough")
class PostgresKillTest extends KillConformance {
    private @Nullable PostgresServer server;

    @BeforeEach
    void start() {
        server = PostgresServer.started();
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    /** The directory contains only the database's address. */
    @Override
    protected Store open(Path directory) {
        return opened(directory);
    }

    private static Store opened(Path directory) {
        try {
            Endpoint endpoint = new Endpoint(Files.readString(directory.resolve("endpoint")));
            return SqlStore.open(
                    new Datastore.PostgreSql(endpoint, new TlsFiles(null, null, null)),
                    SqlSettings.DEFAULT,
                    InstantSource.system());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected void prepare(Path directory) throws IOException {
        Files.writeString(
                directory.resolve("endpoint"),
                Objects.requireNonNull(server).nextDatabase().endpoint().text());
    }

    @Override
    protected Class<?> program() {
        return Writers.class;
    }

    /** The child process. */
    static final class Writers {
        private Writers() {}

        public static void main(String[] arguments) throws InterruptedException {
            write(opened(Path.of(arguments[0])));
        }
    }
}
