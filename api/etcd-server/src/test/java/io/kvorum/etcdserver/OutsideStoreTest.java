package io.kvorum.etcdserver;

import io.kvorum.engine.EngineConfig;
import io.kvorum.externaletcd.OutsideEtcd;
import io.kvorum.externaletcd.OutsideEtcdConfig;
import io.kvorum.store.Store;
import io.kvorum.store.testing.StoreConformance;
import io.kvorum.store.testing.WatchConformance;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.io.TempDir;

/** Tests one cluster's embedded etcd as the external etcd of another. */
class OutsideStoreTest {
    /** The maximum number of operations in a transaction. */
    private static final int MOST_OPERATIONS = 128;

    @TempDir
    Path folder;

    private Side.Ours etcd;

    @BeforeEach
    void start() {
        etcd = new Side.Ours(EngineConfig.in(folder), null, Duration.ofMinutes(10));
    }

    @AfterEach
    void stop() {
        etcd.close();
    }

    private Store openStore() {
        return OutsideEtcd.open(
                OutsideEtcdConfig.of(etcd.endpoint(), OutsideEtcdConfig.TlsFiles.NONE, "one"), InstantSource.system());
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

        @Override
        protected int mostOperations() {
            return MOST_OPERATIONS;
        }
    }
}
