package io.kvorum.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapSizeControllerTest {
    private static final long MB = 1 << 20;

    private int calms;
    private final HeapSizeController collector = new HeapSizeController(() -> calms++);

    @Test
    void anOldGenerationThatHasGrownByHalfIsCollected() {
        var heap = new Heap(60 * MB, 91 * MB);

        collector.check(heap);

        assertThat(heap.collections).containsExactly("small");
    }

    @Test
    void fastGrowthIsCollectedAtOnceButAStaleAlertIsIgnored() {
        var heap = new Heap(60 * MB, 100 * MB);
        collector.alerted(heap);
        assertThat(heap.collections).isEmpty();

        heap.used = 160 * MB;
        collector.alerted(heap);
        assertThat(heap.collections).containsExactly("large");
    }

    @Test
    void smallerGrowthIsNotCollected() {
        var heap = new Heap(60 * MB, 89 * MB);

        collector.check(heap);

        assertThat(heap.collections).isEmpty();
    }

    @Test
    void aSmallHeapIsNotCollectedForAFewMegabytes() {
        var heap = new Heap(5 * MB, 28 * MB);

        collector.check(heap);

        assertThat(heap.collections).isEmpty();
    }

    @Test
    void startupGarbageIsCollected() {
        var heap = new Heap(0, 90 * MB);

        collector.check(heap);

        assertThat(heap.collections).containsExactly("small");
    }

    @Test
    void youngGenerationIsLargeUnderLoad() {
        var heap = new Heap(60 * MB, 60 * MB);

        checkAfter(heap, 0, 50, 50, 0, 50);

        assertThat(heap.collections).containsExactly("large");
    }

    @Test
    void fullCollectionUnderLoadKeepsTheYoungGenerationLarge() {
        var heap = new Heap(60 * MB, 60 * MB);

        checkAfter(heap, 50);
        heap.used = 91 * MB;
        checkAfter(heap, 50);

        assertThat(heap.collections).containsExactly("large", "large");
    }

    @Test
    void youngGenerationShrinksAfterAnIdleMinute() {
        var heap = new Heap(60 * MB, 60 * MB);

        checkAfter(heap, 50, 1, 1, 1, 1, 1);
        assertThat(heap.collections).containsExactly("large");
        checkAfter(heap, 1, 1);

        assertThat(heap.collections).containsExactly("large", "small");
    }

    @Test
    void idleCallbackRunsOnce() {
        var heap = new Heap(60 * MB, 60 * MB);

        checkAfter(heap, 50, 1, 1, 1, 1, 1);
        assertThat(calms).isZero();
        checkAfter(heap, 1, 1, 1, 1, 1, 1, 1, 1);

        assertThat(calms).isOne();
    }

    @Test
    void steadyLoadResizesTheYoungGenerationOnce() {
        var heap = new Heap(60 * MB, 60 * MB);

        // the large young generation is collected half as often
        checkAfter(heap, 10, 5, 5, 5, 5, 5, 5, 5);

        assertThat(heap.collections).containsExactly("large");
    }

    /** Runs one check after each of the given numbers of young collections. */
    private void checkAfter(Heap heap, int... youngCollections) {
        for (int further : youngCollections) {
            heap.youngCollections += further;
            collector.check(heap);
        }
    }

    private static final class Heap implements HeapSizeController.Heap {
        private final long survived;
        private final List<String> collections = new ArrayList<>();
        private long used;
        private long youngCollections;

        Heap(long survived, long used) {
            this.survived = survived;
            this.used = used;
        }

        @Override
        public long limitBytes() {
            return 1L << 30;
        }

        @Override
        public long oldBytes() {
            return used;
        }

        @Override
        public long survivedBytes() {
            return survived;
        }

        @Override
        public long youngCollections() {
            return youngCollections;
        }

        @Override
        public void onAlert(Runnable listener) {}

        @Override
        public void alertAt(long oldBytes) {}

        @Override
        public void collect(boolean isYoungLarge) {
            collections.add(isYoungLarge ? "large" : "small");
        }
    }
}
