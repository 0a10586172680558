package io.kvorum.registry.cache;

import io.kvorum.apimachinery.codec.ObjectScanner.Scanned;
import io.kvorum.apimachinery.selector.FieldLabels;
import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.selector.SelectorProjection;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.model.Bytes;
import io.kvorum.model.KeyRange;
import io.kvorum.model.Revision;
import io.kvorum.mvcc.KeyPage;
import io.kvorum.mvcc.KeyValue;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/** Turns the stored values of one resource into cache entries, and reads evicted values back from the store. Thread-safe. */
final class ObjectSource {
    /** Built-in resources of which no informer holds whole objects. */
    private static final Set<String> NOT_DECODED = Set.of("secrets", "configmaps", "events");
    /** Groups of custom resources that packaged components watch. */
    private static final Set<String> DECODED_GROUPS = Set.of("helm.cattle.io");

    private final Store store;
    private final ValueReader values;
    private final SelectorProjection projector;
    private final boolean isNamespaced;
    private final boolean isDecoded;
    private final boolean isPod;

    ObjectSource(Store store, ValueReader values, ResourceType type, FieldLabels fields) {
        this.store = store;
        this.values = values;
        this.projector = new SelectorProjection(fields);
        this.isNamespaced = type.isNamespaced();
        this.isPod = type.id().qualified().equals("pods");
        this.isDecoded = type.schema().startsWith("io.k8s.")
                ? !NOT_DECODED.contains(type.id().resource())
                : DECODED_GROUPS.contains(type.id().group());
    }

    /** Returns the cache entry for a stored value; null if the value cannot be decoded. */
    @Nullable
    CachedObject entry(KeyValue item) {
        StoredObject object = values.read(item);
        return object == null
                ? null
                : new CachedObject(object, isDecoded, isPod ? NodeNameHash.ofPod(object.value()) : NodeNameHash.ANY);
    }

    void evict(CachedObject object) {
        object.evict(projector);
    }

    /** Whether {@link #attributes} has all that the selection needs. */
    boolean covers(Selection selection) {
        return projector.covers(selection);
    }

    /** Returns the object's labels and selectable fields; null if they would have to be read from the store or cannot be decoded. */
    @Nullable
    Scanned attributes(CachedObject object) {
        try {
            return object.attributes(projector, isNamespaced);
        } catch (JacksonException e) {
            return null;
        }
    }

    /** @param at a revision at which the entry was current */
    boolean matches(CachedObject object, Selection selection, Revision at) {
        return object.matches(selection, projector, isNamespaced)
                .orElseGet(() -> selection.matches(read(object, at).value()));
    }

    /**
     * @param at a revision at which the entry was current
     * @throws ApiException 410 when the value has been replaced and compacted, 503 while the store is unavailable
     */
    StoredObject read(CachedObject object, Revision at) {
        StoredObject cached = object.cached();
        return cached != null ? cached : read(List.of(object), at).getFirst();
    }

    /** Reads entries that are neighbours in the store, with one request if possible. It may return only the first few. */
    List<StoredObject> read(List<CachedObject> neighbours, Revision at) {
        try {
            try {
                return readAt(neighbours, at);
            } catch (StoreException.Compacted e) {
                return readAt(
                        neighbours,
                        Revision.ZERO); // an object that has not changed since the compacted revision can be read at
                // the latest revision
            }
        } catch (StoreException e) {
            throw values.failures().apply(e);
        }
    }

    private List<StoredObject> readAt(List<CachedObject> neighbours, Revision at) {
        Bytes end = neighbours.getLast().key().bytes().concat(Bytes.wrap(new byte[1]));
        List<KeyValue> items = store.page(
                        new KeyRange(neighbours.getFirst().key().bytes(), end),
                        at,
                        new KeyPage.Limit(neighbours.size(), ObjectPages.PAGE_BYTES))
                .items();
        List<StoredObject> found = new ArrayList<>();
        for (int i = 0; i < items.size() && i < neighbours.size(); i++) {
            CachedObject wanted = neighbours.get(i);
            boolean isSame = items.get(i).key().equals(wanted.key())
                    && items.get(i).modified().equals(wanted.revision());
            StoredObject object = isSame ? decoded(wanted, items.get(i)) : null;
            if (object == null) {
                break;
            }
            found.add(object);
        }
        if (found.isEmpty()) {
            throw ApiException.expired("too old resource version: %s is no longer stored"
                    .formatted(neighbours.getFirst().revision()));
        }
        return found;
    }

    /** A value that needed no conversion when it was cached is not parsed again. */
    private @Nullable StoredObject decoded(CachedObject entry, KeyValue item) {
        return entry.isAsStored() ? new StoredObject(item.key(), item.value(), item.modified()) : values.read(item);
    }
}
