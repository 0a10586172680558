package io.kvorum.cli.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.Optional;
import javax.management.NotificationEmitter;

/**
 * This JVM's heap under the serial collector. After a full collection, the young generation is sized to the old generation's capacity
 * divided by {@code NewRatio}, between {@code NewSize} and {@code MaxNewSize}. Only that capacity can be changed at run time, through
 * the heap free ratios. Free space that was never used takes no memory.
 */
final class SerialHeap implements HeapSizeController.Heap {
    private static final String LEAST_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";
    /** The young generation under load. It is larger if the old generation is, up to {@code MaxNewSize}. */
    private static final long LARGE_YOUNG_BYTES = 24L << 20;

    /** Extra capacity of the old generation, in percent, because the size that survives varies between collections. */
    private static final int MARGIN = 10;

    /** The maximum free percentage of the old generation; the JVM rejects 100. */
    private static final int MOST = 95;

    private final MemoryPoolMXBean old;
    private final GarbageCollectorMXBean young;
    private final HotSpotDiagnosticMXBean options;
    private final int leastFree;
    private final int maxFree;

    private SerialHeap(MemoryPoolMXBean old, GarbageCollectorMXBean young, HotSpotDiagnosticMXBean options) {
        this.old = old;
        this.young = young;
        this.options = options;
        leastFree = (int) number(LEAST_FREE);
        maxFree = (int) number(MAX_FREE);
    }

    static Optional<HeapSizeController.Heap> ofThisProcess() {
        List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        var options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        return ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getName().equals("Tenured Gen"))
                .findFirst()
                .flatMap(old -> collectors.stream()
                        .filter(collector -> collector.getName().equals("Copy"))
                        .findFirst()
                        .map(young -> new SerialHeap(old, young, options)));
    }

    private long number(String option) {
        return Long.parseLong(options.getVMOption(option).getValue());
    }

    @Override
    public long limitBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    @Override
    public long oldBytes() {
        return old.getUsage().getUsed();
    }

    @Override
    public long survivedBytes() {
        MemoryUsage left = old.getCollectionUsage();
        return left == null ? 0 : left.getUsed();
    }

    @Override
    public long youngCollections() {
        return young.getCollectionCount();
    }

    @Override
    public void onAlert(Runnable listener) {
        ((NotificationEmitter) ManagementFactory.getMemoryMXBean())
                .addNotificationListener((_, _) -> listener.run(), null, null);
    }

    @Override
    public void alertAt(long oldBytes) {
        old.setUsageThreshold(Math.min(oldBytes, old.getUsage().getMax()));
    }

    @Override
    public void collect(boolean isYoungLarge) {
        int free = isYoungLarge ? freeForLargeYoung() : 0;
        // Reset MinHeapFreeRatio first, because it must never exceed MaxHeapFreeRatio.
        set(LEAST_FREE, 0);
        set(MAX_FREE, Math.max(free + 1, maxFree));
        set(LEAST_FREE, Math.max(free, leastFree));
        System.gc();
    }

    /** Returns the free percentage of the old generation that gives the young generation at least its size under load. */
    private int freeForLargeYoung() {
        long capacity = number("NewRatio") * Math.min(LARGE_YOUNG_BYTES, number("MaxNewSize"));
        long survived = survivedBytes();
        long expected = survived == 0 ? oldBytes() : survived;
        return Math.clamp(100 - 100 * expected / (capacity + capacity * MARGIN / 100), 0, MOST);
    }

    private void set(String option, int value) {
        options.setVMOption(option, Integer.toString(value));
    }
}
