package io.kvorum.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.model.Bytes;
import io.kvorum.store.Store;
import io.kvorum.store.testing.SingleMemberLog;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DatabaseContentTest implements StoreCalls {
    private static final int KEYS = 120;

    @TempDir
    Path directory;

    private Store store;

    @Override
    public Store store() {
        return store;
    }

    @BeforeEach
    void open() {
        store = EmbeddedStore.open(
                EngineConfig.in(directory.resolve("state")), new SingleMemberLog(), InstantSource.system());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void allKeysArePresentInRevisionOrder() {
        for (int i = 0; i < KEYS; i++) {
            put("k" + i, "v");
        }
        List<Bytes> revisions = new ArrayList<>();
        try (var content = new DatabaseContent(store, 4096, directory)) {
            content.scan(EtcdBucket.KEY, (revision, ignored) -> revisions.add(revision));
        }

        assertThat(revisions).hasSize(KEYS).isSorted();
    }
}
