package io.kvorum.engine;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.store.Store;
import io.kvorum.store.testing.KillConformance;
import java.nio.file.Path;

/** Runs the kill tests with a durable log, as in production. */
class KillTest extends KillConformance {
    @Override
    protected Store open(Path directory) {
        return opened(directory);
    }

    private static Store opened(Path directory) {
        return TestStore.on(EngineConfig.in(directory.resolve("db")), new DurableLog(directory.resolve("log")))
                .store();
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
