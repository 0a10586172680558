package io.kvorum.sql;

import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.store.Store;
import io.kvorum.store.testing.StoreConformance;
import io.kvorum.store.testing.WatchConformance;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link Store} conformance suite on SQLite. */
class SqliteConformanceTest {
    /** Watchers that lag a little read the table. */
    private static final SqlSettings LITTLE_MEMORY = new SqlSettings(3 << 20, Duration.ofSeconds(10), 5000, 1000, 4);

    @TempDir
    Path directory;

    private Store open(SqlSettings settings) {
        return SqlStore.open(Datastore.defaultIn(directory), settings, InstantSource.system());
    }

    @Nested
    class ReadsAndWrites extends StoreConformance {
        @Override
        protected Store open() {
            return SqliteConformanceTest.this.open(SqlSettings.DEFAULT);
        }
    }

    @Nested
    class WatchesFedFromMemory extends WatchConformance {
        @Override
        protected Store open() {
            return SqliteConformanceTest.this.open(SqlSettings.DEFAULT);
        }
    }

    @Nested
    class WatchesFedFromTheTable extends WatchConformance {
        @Override
        protected Store open() {
            return SqliteConformanceTest.this.open(LITTLE_MEMORY);
        }
    }
}
