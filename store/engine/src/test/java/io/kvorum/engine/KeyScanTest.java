package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.model.KeyRange;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Consistency;
import io.kvorum.store.KeyScan;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.testing.ForwardingStore;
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

class KeyScanTest implements StoreCalls {
    private static final int KEYS = 100;

    @TempDir
    Path directory;

    private Store store;

    @Override
    public Store store() {
        return store;
    }

    @BeforeEach
    void fill() {
        store = EmbeddedStore.open(
                EngineConfig.in(directory.resolve("state")), new SingleMemberLog(), InstantSource.system());
        for (int i = 0; i < KEYS; i++) {
            put("k" + i, "v");
        }
    }

    @AfterEach
    void close() {
        store.close();
    }

    /** Records its reads and can simulate a lagging replica. */
    private static final class Replica extends ForwardingStore {
        private final boolean isBehind;
        private final List<Consistency> reads = new ArrayList<>();

        Replica(Store store, boolean isBehind) {
            super(store);
            this.isBehind = isBehind;
        }

        @Override
        public Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency) {
            reads.add(consistency);
            if (isBehind && consistency == Consistency.SERIALIZABLE) {
                throw new StoreException.FutureRevision(range.at(), range.at());
            }
            return super.range(range, consistency);
        }
    }

    private int read(Store source) {
        List<String> keys = new ArrayList<>();
        new KeyScan(source, KeyRange.all(), source.readBarrier())
                .forEach(item -> keys.add(item.key().toString()));
        assertThat(keys).doesNotHaveDuplicates();
        return keys.size();
    }

    @Test
    void pastRevisionIsReadWithoutQuorum() {
        var replica = new Replica(store, false);

        assertThat(read(replica)).isEqualTo(KEYS);

        assertThat(replica.reads).containsOnly(Consistency.SERIALIZABLE);
    }

    @Test
    void scanWorksOnALaggingReplica() {
        assertThat(read(new Replica(store, true))).isEqualTo(KEYS);
    }

    @Test
    void scanUsesSmallerPagesOnASlowLink() {
        Store slow = new ForwardingStore(store) {
            @Override
            public Revisioned<OperationResult.OfRange> range(Operation.Range range, Consistency consistency) {
                if (range.limit() > 4) {
                    throw new StoreException.TimedOut("a read", TIMEOUT);
                }
                return super.range(range, consistency);
            }
        };

        assertThat(read(slow)).isEqualTo(KEYS);
    }
}
