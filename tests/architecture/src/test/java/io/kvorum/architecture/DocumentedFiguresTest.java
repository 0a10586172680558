package io.kvorum.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.registry.cache.CacheBudget;
import org.junit.jupiter.api.Test;

/** Checks figures in the manual against the constants that they come from. */
class DocumentedFiguresTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    @Test
    void valueCacheSizeMatchesTheCacheBudget() {
        long largeHeap = 64 * GIB;

        assertThat(text("dist/launcher/jvm.options")).contains("-XX:MaxRAMPercentage=50 ");
        assertThat(text("docs/operating/limits.md")).contains("The heap limit is half of the host's memory");
        assertThat(text("docs/reference/limits.md"))
                .contains("a cache of 1/%d of the heap limit, and at least %d MB"
                        .formatted(largeHeap / valueBytes(largeHeap), valueBytes(0) / MIB));
        assertThat(text("docs/reference/datastores.md"))
                .contains("which is %d MB on a 2 GB host".formatted(valueBytes(GIB) / MIB));
    }

    private static long valueBytes(long heapBytes) {
        return CacheBudget.forHeap(heapBytes).valueBytes();
    }

    private static String text(String path) {
        return Repository.read(Repository.ROOT.resolve(path)).text().replaceAll("\\s+", " ");
    }
}
