package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Store;
import io.kvorum.store.testing.SingleMemberLog;
import io.kvorum.store.testing.StoreCalls;
import io.kvorum.store.testing.StoreConformance;
import io.kvorum.store.testing.WatchConformance;
import java.nio.file.Path;
import java.time.InstantSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@link Store} conformance suite on the embedded store. */
class ConformanceTest {
    @TempDir
    Path directory;

    private static Store open(EngineConfig config) {
        return EmbeddedStore.open(config, new SingleMemberLog(), InstantSource.system());
    }

    @Nested
    class ReadsAndWrites extends StoreConformance {
        @Override
        protected Store open() {
            return ConformanceTest.open(EngineConfig.in(directory));
        }

        /** As in etcd. Other stores may create a revision for each write. */
        @Test
        void transactionCreatesOneRevision() {
            Operation.Txn txn = StoreCalls.txn(
                    new Operation.Put(Key.of("a"), Bytes.utf8("1")), new Operation.Put(Key.of("b"), Bytes.utf8("1")));

            assertThat(store().txn(txn).revision()).isEqualTo(new Revision(2));
            assertThat(get("b", new Revision(2))).contains("1");
        }
    }

    @Nested
    class WatchesFedFromMemory extends WatchConformance {
        @Override
        protected Store open() {
            return ConformanceTest.open(EngineConfig.in(directory));
        }
    }

    @Nested
    class WatchesFedFromDisk extends WatchConformance {
        @Override
        protected Store open() {
            return ConformanceTest.open(EngineConfig.in(directory).withHistoryBytes(WatchTest.LITTLE));
        }
    }
}
