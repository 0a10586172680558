package io.kvorum.store.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.Compare;
import io.kvorum.mvcc.Operation;
import io.kvorum.mvcc.OperationResult;
import io.kvorum.store.Consistency;
import io.kvorum.store.Fence;
import io.kvorum.store.KeyScan;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * The conformance suite for reads and writes of every {@link Store}. The tests of an implementation extend this class and {@link
 * WatchConformance}.
 */
public abstract class StoreConformance extends StoreFixture {
    @Test
    void aNewStoreIsAtRevisionOneAndEachWriteMakesTheNext() {
        assertThat(store().status().revision()).isEqualTo(new Revision(1));

        assertThat(put("a", "1")).isEqualTo(new Revision(2));
        assertThat(put("b", "1")).isEqualTo(new Revision(3));
        assertThat(delete("a")).isEqualTo(new Revision(4));

        assertThat(get("a")).isEmpty();
        assertThat(get("a", new Revision(3))).contains("1");
        assertThat(keys("b")).containsExactly("b");
    }

    @Test
    void revisionsGoOnAfterARestart() {
        put("a", "1");
        put("a", "2");
        restart();

        assertThat(get("a")).contains("2");
        assertThat(get("a", new Revision(2))).contains("1");
        assertThat(put("a", "3")).isEqualTo(new Revision(4));
    }

    @Test
    void aRangeIsInOrderOfKeysAndSaysWhatItsLimitCutOff() {
        for (String key : List.of("k/3", "k/1", "other", "k/2")) {
            put(key, "x");
        }
        OperationResult.OfRange answer = store().range(
                        new Operation.Range(KeyRange.prefix(Key.of("k/")), Revision.ZERO, 2), Consistency.LINEARIZABLE)
                .answer();

        assertThat(answer.items()).extracting(item -> item.key().toString()).containsExactly("k/1", "k/2");
        assertThat(answer.count()).isEqualTo(3);
        assertThat(answer.more()).isTrue();
    }

    @Test
    void pagesOfOneRevisionCountWhatIsLeft() {
        for (int i = 10; i < 30; i++) {
            put("k/" + i, "x");
        }
        Revision at = put("k/15", "y");
        delete("k/29");
        Bytes from = Bytes.utf8("k/");
        Bytes end = Bytes.utf8("k0");
        List<Long> counts = new ArrayList<>();
        boolean more = true;
        while (more) {
            OperationResult.OfRange page = store().range(
                            new Operation.Range(new KeyRange(from, end), at, 6), Consistency.SERIALIZABLE)
                    .answer();
            counts.add(page.count());
            more = page.more();
            // the last item is read again, as by readers that request one more than they return
            from = page.items().get(page.items().size() - 2).key().bytes().concat(Bytes.wrap(new byte[1]));
        }

        assertThat(counts).containsExactly(20L, 15L, 10L, 5L);
    }

    @Test
    void aGuardedWriteFailsWhenTheKeyHasChanged() {
        Revision first = put("a", "1");
        Operation put = new Operation.Put(Key.of("a"), Bytes.utf8("2"));
        Operation.Txn guarded =
                new Operation.Txn(List.of(Compare.isModifiedAt(Key.of("a"), first)), List.of(put), List.of());

        assertThat(store().txn(guarded).answer().succeeded()).isTrue();
        assertThat(store().txn(guarded).answer().succeeded()).isFalse();
    }

    @Test
    void aWriteThatWantsAnEmptyRangeIsDoneOnce() {
        KeyRange range = KeyRange.prefix(Key.of("k/"));
        Compare isEmpty = new Compare.OfNumber(range, Compare.Target.VERSION, Compare.Relation.EQUAL, 0);
        put("other", "1");

        for (String key : List.of("k/2", "k/1")) {
            Operation put = new Operation.Put(Key.of(key), Bytes.utf8("1"));
            assertThat(store().txn(new Operation.Txn(List.of(isEmpty), List.of(put), List.of()))
                            .answer()
                            .succeeded())
                    .isEqualTo(key.equals("k/2"));
        }
        assertThat(keys("k")).containsExactly("k/2");
    }

    @Test
    void aTransactionsWritesAreThereTogetherAndTheFirstOneHasItsRevision() {
        Revision made = store().txn(StoreCalls.txn(
                        new Operation.Put(Key.of("a"), Bytes.utf8("1")),
                        new Operation.Put(Key.of("b"), Bytes.utf8("1"))))
                .revision();
        OperationResult.OfRange found = store().range(
                        new Operation.Range(KeyRange.all(), made, 0), Consistency.LINEARIZABLE)
                .answer();

        assertThat(found.items()).extracting(item -> item.key().toString()).containsExactly("a", "b");
        assertThat(found.items().getFirst().modified()).isEqualTo(made);
        assertThat(put("c", "1")).isEqualTo(made.next());
    }

    @Test
    void aTransactionWithoutWritesMakesNoRevision() {
        Revision made = put("a", "1");

        assertThat(store().txn(StoreCalls.txn(new Operation.Range(KeyRange.all())))
                        .revision())
                .isEqualTo(made);
        assertThat(put("a", "2")).isEqualTo(made.next());
    }

    @Test
    void aTransactionThatWritesAKeyTwiceIsInvalid() {
        Operation put = new Operation.Put(Key.of("a"), Bytes.utf8("2"));

        assertThatThrownBy(() -> store().txn(StoreCalls.txn(put, put)))
                .isInstanceOf(StoreException.Invalid.class)
                .hasMessage("duplicate key given in txn request");
        assertThat(get("a")).isEmpty();
    }

    /** etcd does not detect that a delete without an upper bound overlaps a put. */
    @Test
    void aDeletionWithoutAnEndMayMeetAPut() {
        put("a", "1");
        put("b", "1");
        put("c", "1");
        Operation delete = new Operation.DeleteRange(KeyRange.from(Key.of("b")), false);
        Operation put = new Operation.Put(Key.of("c"), Bytes.utf8("2"));

        store().txn(StoreCalls.txn(delete, put));

        assertThat(get("a")).isPresent();
        assertThat(get("b")).isEmpty();
        assertThat(get("c")).contains("2");
        OperationResult.OfRange found = store().range(
                        new Operation.Range(KeyRange.single(Key.of("c"))), Consistency.LINEARIZABLE)
                .answer();
        assertThat(found.items())
                .singleElement()
                .satisfies(made -> assertThat(made.created()).isEqualTo(made.modified()));

        store().txn(StoreCalls.txn(put, delete));
        assertThat(get("c")).isEmpty();
    }

    @Test
    void compactedAndFutureRevisionsAreRejected() {
        put("a", "1");
        put("a", "2");
        put("a", "3");
        store().compact(new Revision(3));

        assertThat(store().status().compacted()).isEqualTo(new Revision(3));
        assertThatThrownBy(() -> get("a", new Revision(2))).isInstanceOf(StoreException.Compacted.class);
        assertThat(get("a", new Revision(3))).contains("2");
        assertThatThrownBy(() -> get("a", new Revision(9))).isInstanceOf(StoreException.FutureRevision.class);
        assertThatThrownBy(() -> store().compact(new Revision(3))).isInstanceOf(StoreException.Compacted.class);
        assertThatThrownBy(() -> store().compact(new Revision(9))).isInstanceOf(StoreException.FutureRevision.class);
    }

    @Test
    void aReadBarrierReachesWhatWasWrittenBefore() {
        Revision written = put("a", "1");

        assertThat(store().readBarrier()).isEqualTo(written);
        assertThat(store().readBarrier(TIMEOUT)).isEqualTo(written);
        assertThat(keys("a")).containsExactly("a");
    }

    @Test
    void theLeaderIsToldItsFenceAndOldFencesAreDeposed() throws Exception {
        CompletableFuture<Fence> told = new CompletableFuture<>();
        store().onLeadership(told::complete);
        Fence fence = told.get(5, TimeUnit.SECONDS);

        assertThat(store().leaderlessSince()).isEmpty();
        // a leader election may also have written to the store
        Revision before = store().readBarrier();
        assertThat(put("a", "1", fence)).isEqualTo(before.next());
        restart();

        assertThatThrownBy(() -> put("a", "2", fence)).isInstanceOf(StoreException.Deposed.class);
        assertThat(get("a")).contains("1");
    }

    @Test
    void aClosedStoreSaysSo() {
        store().close();

        assertThatThrownBy(() -> put("a", "1")).isInstanceOf(StoreException.Stopped.class);
        assertThatThrownBy(() -> keys("a")).isInstanceOf(StoreException.Stopped.class);
    }

    @Test
    void scanReadsARangeThatIsTooLargeForOneResponse() {
        String large = "x".repeat(1 << 20);
        Revision filled = Revision.ZERO;
        for (int i = 10; i < 60; i++) {
            put("/data/large" + i, large);
            filled = put("/data/a-small" + i, "v");
        }
        delete("/data/large10");
        KeyRange all = KeyRange.prefix(Key.of("/data/"));
        var keysOnly = new Operation.Range(
                all,
                Revision.ZERO,
                0,
                Operation.SortOrder.NONE,
                Operation.SortTarget.KEY,
                true,
                false,
                Operation.RevisionFilter.NONE);
        List<String> scanned = new ArrayList<>();

        new KeyScan(store(), all, filled)
                .forEach(item -> scanned.add(item.key() + " " + item.value().length()));

        assertThat(scanned).hasSize(100).isSorted().contains("/data/large10 " + large.length());
        assertThat(store().range(keysOnly, Consistency.LINEARIZABLE).answer().items())
                .hasSize(99);
        assertThatThrownBy(() -> store().range(new Operation.Range(all), Consistency.LINEARIZABLE))
                .isInstanceOf(StoreException.ResponseTooLarge.class);
    }
}
