package io.kvorum.registry.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ProtobufCacheTest {
    private static final int MESSAGE_BYTES = 1000;
    private static final int KEPT_BYTES = MESSAGE_BYTES + HeapEstimate.INDEX_BYTES;

    private final AtomicLong limit = new AtomicLong(3L * KEPT_BYTES);
    private final AtomicLong nanos = new AtomicLong();
    private final ProtobufCache cache = new ProtobufCache(limit::get, nanos::get);
    private final List<CachedObject> entries = IntStream.range(0, 5)
            .mapToObj(i -> new StoredObject(Key.of("/registry/pods/" + i), Bytes.utf8("{}"), new Revision(i + 1)))
            .map(object -> new CachedObject(object, false, NodeNameHash.ANY))
            .toList();

    /** Reads all entries, and returns the positions of those that were encoded. */
    private List<Integer> list() {
        List<Integer> encoded = new ArrayList<>();
        for (CachedObject entry : entries) {
            int position = entries.indexOf(entry);
            Bytes expected = Bytes.utf8(Integer.toString(position).repeat(MESSAGE_BYTES));
            Bytes message = cache.find(entry, () -> {
                encoded.add(position);
                return expected;
            });
            assertThat(message).isEqualTo(expected);
        }
        return encoded;
    }

    @Test
    void aListThatExceedsTheLimitKeepsItsFirstMessages() {
        assertThat(list()).containsExactly(0, 1, 2, 3, 4);
        cache.trim();

        assertThat(list()).containsExactly(3, 4);
    }

    @Test
    void messagesAreDroppedWhenValuesNeedTheSpace() {
        list();
        limit.set(KEPT_BYTES);

        cache.trim();

        assertThat(list()).containsExactly(0, 1, 3, 4);
    }

    @Test
    void expiredMessagesFreeTheirSpace() {
        list();
        nanos.addAndGet(Duration.ofMinutes(2).toNanos());

        cache.trim();

        assertThat(list()).containsExactly(0, 1, 2, 3, 4);
        assertThat(list()).containsExactly(3, 4);
    }
}
