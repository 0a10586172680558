package io.kvorum.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.engine.config.EngineConfig;
import io.kvorum.engine.request.ValueCopyLimit;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.LeaseId;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Revisioned;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.testing.SingleMemberLog;
import io.kvorum.store.testing.StoreCalls;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests small transactions whose effect or response is large. */
class EntryEffectTest implements StoreCalls {
    private static final String LARGE = "x".repeat(1 << 20);

    @TempDir
    Path directory;

    private Store store;

    @Override
    public Store store() {
        return store;
    }

    @BeforeEach
    void open() {
        store = EmbeddedStore.open(EngineConfig.in(directory), new SingleMemberLog(), InstantSource.system());
    }

    @AfterEach
    void close() {
        store.close();
    }

    private Operation.Txn fillAndCopy(int keys, String value) {
        Operation[] copies = new Operation[keys];
        for (int i = 0; i < keys; i++) {
            put("k" + i, value);
            copies[i] = new Operation.Put(Key.of("k" + i), Bytes.EMPTY, LeaseId.NONE, false, true, false);
        }
        return StoreCalls.txn(copies);
    }

    @Test
    void transactionThatCopiesTooManyValueBytesIsRejectedBeforeItEntersTheLog() {
        Operation.Txn copies = fillAndCopy(20, LARGE);
        Revision before = store.readBarrier();

        assertThatThrownBy(() -> store.txn(copies)).isInstanceOf(StoreException.TooLarge.class);
        assertThat(store.readBarrier()).isEqualTo(before);
    }

    @Test
    void transactionThatCopiesManySmallValuesReturnsOneResultPerRequestedPut() {
        Revisioned<OperationResult.OfTxn> answered = store.txn(fillAndCopy(100, "v"));

        assertThat(answered.answer().answers()).hasSize(100).hasOnlyElementsOfType(OperationResult.OfPut.class);
        assertThat(get("k99")).contains("v");
    }

    @Test
    void valueThatGrowsAfterItWasMeasuredIsMeasuredAgain() {
        Operation.Txn copies = fillAndCopy(20, "v");

        assertThatThrownBy(() -> new ValueCopyLimit(store, LARGE.length()).run(copies, guarded -> {
                    fillAndCopy(20, LARGE);
                    return store.txn(new Operation.Txn(guarded.compares(), List.of(), List.of()));
                }))
                .isInstanceOf(StoreException.TooLarge.class);
    }

    @Test
    void deleteWithAnOversizedResponseIsAppliedAndTheErrorSaysSo() {
        fillAndCopy(50, LARGE);

        assertThatThrownBy(
                        () -> store.txn(StoreCalls.txn(new Operation.DeleteRange(KeyRange.prefix(Key.of("k")), true))))
                .isInstanceOf(StoreException.ResponseTooLarge.class)
                .hasMessageContaining("was applied");
        assertThat(keys("k")).isEmpty();
    }
}
