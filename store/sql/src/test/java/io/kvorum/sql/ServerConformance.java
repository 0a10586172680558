package io.kvorum.sql;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Operation;
import io.kvorum.store.Consistency;
import io.kvorum.store.Store;
import io.kvorum.store.testing.StoreCalls;
import io.kvorum.store.testing.StoreConformance;
import io.kvorum.store.testing.WatchConformance;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Runs the {@link Store} conformance suite on a database server. */
abstract class ServerConformance extends OnDatabaseServer {
    /** The maximum number of operations in a transaction. */
    int maxOperations() {
        return 3000;
    }

    @Test
    void compactedRowsAreDeleted() {
        Key key = Key.of("/key");
        try (SqlStore store = SqlStore.open(database(), SqlSettings.DEFAULT, InstantSource.system())) {
            for (int i = 0; i < 50; i++) {
                Operation put = new Operation.Put(key, Bytes.utf8("v" + i));
                Operation delete = new Operation.DeleteRange(KeyRange.single(key), false);
                store.txn(new Operation.Txn(List.of(), List.of(i % 5 == 0 ? delete : put), List.of()));
            }
            store.compact(store.status().revision());
            long deadline = System.nanoTime() + StoreCalls.TIMEOUT.toNanos();
            while (store.databaseStatus().compactionLag() > 0) {
                assertThat(System.nanoTime()).as("compacted rows are there").isLessThan(deadline);
                LockSupport.parkNanos(10_000_000);
            }

            Operation.Range read = new Operation.Range(KeyRange.single(key));
            assertThat(store.range(read, Consistency.LINEARIZABLE).answer().items())
                    .singleElement()
                    .satisfies(found -> assertThat(found.value()).isEqualTo(Bytes.utf8("v49")));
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

        @Override
        protected int maxOperations() {
            return ServerConformance.this.maxOperations();
        }
    }
}
