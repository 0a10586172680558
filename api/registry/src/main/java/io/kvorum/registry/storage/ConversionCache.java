package io.kvorum.registry.storage;

import io.kvorum.model.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An LRU cache of conversion webhook results, keyed by stored value. Thread-safe. */
final class ConversionCache {
    private final long maxBytes;
    private final Map<Bytes, Bytes> values = new LinkedHashMap<>(16, 0.75f, true);
    private long usedBytes;

    ConversionCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    synchronized @Nullable Bytes find(Bytes stored) {
        return values.get(stored);
    }

    synchronized void keep(Bytes stored, Bytes converted) {
        Bytes former = values.put(stored, converted);
        usedBytes += former == null ? size(stored, converted) : converted.length() - former.length();
        var oldest = values.entrySet().iterator();
        while (usedBytes > maxBytes && oldest.hasNext()) {
            Map.Entry<Bytes, Bytes> each = oldest.next();
            usedBytes -= size(each.getKey(), each.getValue());
            oldest.remove();
        }
    }

    private static long size(Bytes stored, Bytes converted) {
        return (long) stored.length() + converted.length();
    }
}
