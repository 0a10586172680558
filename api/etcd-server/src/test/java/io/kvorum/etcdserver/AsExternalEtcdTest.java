package io.kvorum.etcdserver;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.externaletcd.ExternalEtcd;
import io.kvorum.externaletcd.ExternalEtcdConfig;
import io.kvorum.store.Store;
import io.kvorum.store.testing.StoreConformance;
import io.kvorum.store.testing.WatchConformance;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Tests one cluster's embedded etcd as the external etcd of another. */
@Tag("slow")
@Tag("thorough")
class AsExternalEtcdTest {
    /** The maximum number of operations in a transaction. */
    private static final int MAX_OPERATIONS = 128;

    @TempDir
    Path directory;

    private EtcdUnderTest.Ours etcd;

    @BeforeEach
    void start() {
        etcd = new EtcdUnderTest.Ours(EngineConfig.in(directory), null, Duration.ofMinutes(10));
    }

    @AfterEach
    void stop() {
        etcd.close();
    }

    private Store openStore() {
        return ExternalEtcd.open(
                ExternalEtcdConfig.of(etcd.endpoint(), ExternalEtcdConfig.TlsFiles.NONE, "one"),
                InstantSource.system());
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
        protected int maxOperations() {
            return MAX_OPERATIONS;
        }
    }
}
