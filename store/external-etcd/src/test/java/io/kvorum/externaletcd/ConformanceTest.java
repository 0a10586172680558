package io.kvorum.externaletcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.WatchStream;
import io.kvorum.store.testing.StoreCalls;
import io.kvorum.store.testing.StoreConformance;
import io.kvorum.store.testing.WatchConformance;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link Store} conformance suite on Debian's etcd. */
@Tag("slow")
class ConformanceTest {
    @TempDir
    Path directory;

    private @Nullable DebianEtcd etcd;

    @BeforeEach
    void start() {
        assumeTrue(Files.isExecutable(DebianEtcd.PROGRAM), DebianEtcd.MISSING);
        etcd = DebianEtcd.alone(directory).start();
    }

    @AfterEach
    void stop() {
        if (etcd != null) {
            etcd.close();
        }
    }

    private Store openStore() {
        ExternalEtcdConfig config = ExternalEtcdConfig.of(etcd.endpoint(), ExternalEtcdConfig.TlsFiles.NONE, "one");
        while (true) {
            try {
                return ExternalEtcd.open(config, InstantSource.system());
            } catch (StoreException.NoQuorum e) {
                // It listens before it has elected itself; the test's timeout limits this loop.
            }
        }
    }

    @Nested
    class ReadsAndWrites extends StoreConformance {
        @Override
        protected Store open() {
            return openStore();
        }
    }

    @Nested
    class Watches extends WatchConformance {
        @Override
        protected Store open() {
            return openStore();
        }
    }

    @Test
    @Timeout(60)
    void laggingWatchGetsSmallBatchesOfWholeRevisions() throws InterruptedException {
        try (Store store = openStore()) {
            StoreCalls calls = () -> store;
            long first = calls.put("/big/0", "").value();
            for (int i = 0; i < 12; i++) {
                calls.put("/big/" + i, "x".repeat(1 << 20));
            }
            KeyRange all = KeyRange.prefix(Key.of("/big/"));
            store.txn(StoreCalls.txn(new Operation.DeleteRange(all, false)));
            List<Integer> sizes = new ArrayList<>();

            try (WatchStream watch = calls.watch("/big/", first + 1)) {
                while (sizes.stream().mapToInt(Integer::intValue).sum() < 24) {
                    sizes.add(watch.next(Duration.ofSeconds(30))
                            .orElseThrow()
                            .events()
                            .size());
                }
            }

            assertThat(sizes.removeLast())
                    .as("the deletion, with previous values")
                    .isBetween(12, 14);
            assertThat(sizes).hasSizeGreaterThan(4).allMatch(size -> size <= 2);
        }
    }
}
