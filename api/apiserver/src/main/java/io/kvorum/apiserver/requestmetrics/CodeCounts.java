package io.kvorum.apiserver.requestmetrics;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/** Counts responses by status code. Thread-safe. */
final class CodeCounts {
    /**
     * The maximum number of distinct status codes, because webhooks and proxied backends choose their own codes. Each further code
     * counts as its class, such as 400.
     */
    static final int MAX_CODES = 24;

    private static final int HIGHEST_CLASS = 600;

    private record Count(int code, AtomicLong value) {}

    private volatile List<Count> counts = List.of();

    void increment(int code) {
        List<Count> known = counts;
        for (int i = 0; i < known.size(); i++) {
            if (known.get(i).code() == code) {
                known.get(i).value().incrementAndGet();
                return;
            }
        }
        add(code).value().incrementAndGet();
    }

    private synchronized Count add(int code) {
        int counted = counts.size() < MAX_CODES ? code : Math.clamp(code / 100 * 100L, 0, HIGHEST_CLASS);
        for (Count count : counts) {
            if (count.code() == counted) {
                return count;
            }
        }
        Count added = new Count(counted, new AtomicLong());
        counts = Stream.concat(counts.stream(), Stream.of(added)).toList();
        return added;
    }

    /** @param action receives each code as text, and its count */
    void forEach(ObjLongConsumer<String> action) {
        counts.forEach(count ->
                action.accept(Integer.toString(count.code()), count.value().get()));
    }
}
