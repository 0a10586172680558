package io.kvorum.apiserver.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class MemoryPressureTest implements Heap {
    private long live;
    private long garbage;
    private long nanos;
    private int collections;
    private final MemoryPressure pressure = new MemoryPressure(() -> 0, this, () -> nanos);

    @Override
    public long limitBytes() {
        return 1000;
    }

    @Override
    public long usedBytes() {
        return live + garbage;
    }

    @Override
    public void collect() {
        garbage = 0;
        collections++;
    }

    @Test
    void uncollectedGarbageCausesNoMemoryPressure() {
        garbage = 900;

        assertThat(pressure.isHigh()).isFalse();
    }

    @Test
    void pressureEndsAfterDeletionsWithoutAGarbageCollectionForEachWrite() {
        live = 900;
        assertThat(pressure.isHigh()).isTrue();

        live = 100;
        garbage = 800;
        assertThat(pressure.isHigh()).isTrue();
        nanos += Duration.ofSeconds(10).toNanos();

        assertThat(pressure.isHigh()).isFalse();
        assertThat(collections).isEqualTo(2);
    }
}
