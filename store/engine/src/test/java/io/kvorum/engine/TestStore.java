package io.kvorum.engine;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.raft.ReplicatedLog;
import io.kvorum.store.testing.SingleMemberLog;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Path;
import java.time.InstantSource;

/** A store in a temporary directory, with shorthand methods for tests. */
public final class TestStore implements StoreCalls, AutoCloseable {
    private final EngineConfig config;
    private EmbeddedStore store;

    private TestStore(EngineConfig config, EmbeddedStore store) {
        this.config = config;
        this.store = store;
    }

    public static TestStore in(Path directory) {
        return with(EngineConfig.in(directory));
    }

    public static TestStore with(EngineConfig config) {
        return on(config, new SingleMemberLog());
    }

    public static TestStore on(EngineConfig config, ReplicatedLog log) {
        return new TestStore(config, EmbeddedStore.open(config, log, InstantSource.system()));
    }

    /** A store that the test has opened; it is not restarted. */
    static TestStore of(EmbeddedStore store) {
        return new TestStore(EngineConfig.in(Path.of("")), store);
    }

    @Override
    public EmbeddedStore store() {
        return store;
    }

    void restart() {
        store.close();
        store = EmbeddedStore.open(config, new SingleMemberLog(), InstantSource.system());
    }

    @Override
    public void close() {
        store.close();
    }
}
