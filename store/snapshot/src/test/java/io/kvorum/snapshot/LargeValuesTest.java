package io.kvorum.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.engine.EmbeddedStore;
import io.kvorum.engine.config.EngineConfig;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Operation;
import io.kvorum.snapshot.restore.StoreCopy;
import io.kvorum.store.Consistency;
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

/** Tests a store with many values of over 1 MB on a server with a 256 MB heap. */
class LargeValuesTest implements StoreCalls {
    private static final int KEYS = 35;
    private static final String VALUE = "x".repeat(1_400_000);
    private static final long MAX_BYTES = 32 << 20;

    @TempDir
    Path directory;

    private Store store;
    private LargestResponse read;

    @Override
    public Store store() {
        return store;
    }

    @BeforeEach
    void fill() {
        store = open("source");
        for (int i = 10; i < 10 + KEYS; i++) {
            put("k" + i, VALUE);
        }
        read = new LargestResponse(store);
    }

    private Store open(String name) {
        return EmbeddedStore.open(
                EngineConfig.in(directory.resolve(name)), new SingleMemberLog(), InstantSource.system());
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void copyReadsFewLargeValuesAtATime() {
        assertThat(StoreCopy.into(directory.resolve("copy"), read, false).keys())
                .isEqualTo(KEYS);

        assertThat(read.bytes()).isLessThan(MAX_BYTES);
        var all = new Operation.Range(KeyRange.all());
        try (Store copy = open("copy")) {
            assertThat(copy.range(all, Consistency.LINEARIZABLE).answer())
                    .isEqualTo(store.range(all, Consistency.LINEARIZABLE).answer());
        }
    }

    @Test
    void databaseSnapshotReadsFewLargeValuesAtATime() {
        List<Long> sizes = new ArrayList<>();
        try (var content = new DatabaseContent(read, 4096, directory)) {
            content.scan(EtcdBucket.KEY, (_, value) -> sizes.add((long) value.length()));
        }

        assertThat(sizes).hasSize(KEYS).allMatch(size -> size > VALUE.length());
        assertThat(read.bytes()).isLessThan(MAX_BYTES);
    }
}
