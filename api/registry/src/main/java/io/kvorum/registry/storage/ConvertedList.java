package io.kvorum.registry.storage;

import io.kvorum.registry.cache.StoredObject;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Objects that a conversion webhook converts in batches as they are read. The first batch is converted at once, so that a failing
 * webhook fails the request before its response begins. Used by one thread.
 */
final class ConvertedList extends AbstractList<StoredObject> {
    private static final long BATCH_BYTES = 4 << 20;

    private final List<StoredObject> stored;
    private final UnaryOperator<List<StoredObject>> convert;
    private int batchStart;
    private List<StoredObject> batch;

    ConvertedList(List<StoredObject> stored, UnaryOperator<List<StoredObject>> convert) {
        this.stored = stored;
        this.convert = convert;
        this.batch = batchFrom(0);
    }

    private List<StoredObject> batchFrom(int start) {
        List<StoredObject> objects = new ArrayList<>();
        long bytes = 0;
        for (int i = start; i < stored.size() && bytes < BATCH_BYTES; i++) {
            objects.add(stored.get(i));
            bytes += objects.getLast().value().length();
        }
        return convert.apply(objects);
    }

    @Override
    public StoredObject get(int index) {
        if (Objects.checkIndex(index, size()) < batchStart || index >= batchStart + batch.size()) {
            batch = batchFrom(index);
            batchStart = index;
        }
        return batch.get(index - batchStart);
    }

    @Override
    public int size() {
        return stored.size();
    }
}
