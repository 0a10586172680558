package io.kvorum.jraft.time;

import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The recent full garbage collection pauses of this process. Samples the JVM's counters on each call. Thread-safe. */
public final class GcPauses {
    private static final Set<String> FULL_COLLECTORS = Set.of("MarkSweepCompact", "PS MarkSweep", "G1 Old Generation");
    private static final long WINDOW_NANOS = Duration.ofMinutes(1).toNanos();

    /** The number and the total duration of full collections so far. */
    public record Totals(long count, long millis) {}

    private record Pause(long millis, long atNanos) {}

    private final Supplier<Totals> totals;
    private final LongSupplier nanoTime;
    private final Deque<Pause> recent = new ArrayDeque<>();
    private Totals seen = new Totals(0, 0);

    public GcPauses(Supplier<Totals> totals, LongSupplier nanoTime) {
        this.totals = totals;
        this.nanoTime = nanoTime;
    }

    public static GcPauses ofThisProcess() {
        Supplier<Totals> totals = ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> FULL_COLLECTORS.contains(collector.getName()))
                .findFirst()
                .<Supplier<Totals>>map(
                        collector -> () -> new Totals(collector.getCollectionCount(), collector.getCollectionTime()))
                .orElse(() -> new Totals(0, 0));
        return new GcPauses(totals, System::nanoTime);
    }

    /**
     * Returns the expected duration of the next pause: the longest pause of the last minute or, if that minute had none, the most recent
     * pause.
     */
    public synchronized Duration expected() {
        Totals now = totals.get();
        long nowNanos = nanoTime.getAsLong();
        if (now.count() > seen.count()) {
            recent.addLast(new Pause((now.millis() - seen.millis()) / (now.count() - seen.count()), nowNanos));
            seen = now;
        }
        while (recent.size() > 1 && nowNanos - recent.getFirst().atNanos() > WINDOW_NANOS) {
            recent.removeFirst();
        }
        return Duration.ofMillis(recent.stream().mapToLong(Pause::millis).max().orElse(0));
    }
}
