package io.kvorum.sql;

import io.kvorum.sql.endpoint.Datastore;
import io.kvorum.store.Store;
import io.kvorum.store.testing.KillConformance;
import java.nio.file.Path;
import java.time.InstantSource;

class SqliteKillTest extends KillConformance {
    @Override
    protected Store open(Path directory) {
        return opened(directory);
    }

    private static Store opened(Path directory) {
        return SqlStore.open(Datastore.defaultIn(directory), SqlSettings.DEFAULT, InstantSource.system());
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
