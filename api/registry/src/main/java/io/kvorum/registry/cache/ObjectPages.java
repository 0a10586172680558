package io.kvorum.registry.cache;

import io.kvorum.model.Key;
import io.kvorum.model.ListDigest;
import io.kvorum.model.Revision;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * The objects of a list at one revision. Values that are not cached are read from the store a page at a time, so {@link #get} may throw
 * {@link io.kvorum.apimachinery.status.ApiException}, and is fast in ascending order. Used by one thread.
 */
public final class ObjectPages extends AbstractList<StoredObject> {
    public static final int PAGE_BYTES = 256 << 10;

    private static final int PAGE_ITEMS = 500;

    private final ObjectSource source;
    private final Revision at;
    private final List<CachedObject> entries = new ArrayList<>();
    /** Set for each entry that follows its predecessor directly in the store. */
    private final BitSet adjacent = new BitSet();

    private long bytes;
    private int largestBytes;
    private int pageStart;
    private List<StoredObject> page = List.of();

    ObjectPages(ObjectSource source, Revision at) {
        this.source = source;
        this.at = at;
    }

    void append(CachedObject entry, boolean isAdjacent) {
        adjacent.set(entries.size(), isAdjacent);
        entries.add(entry);
        bytes += entry.length();
        largestBytes = Math.max(largestBytes, entry.length());
    }

    @Override
    public int size() {
        return entries.size();
    }

    /** Returns the total size of the values. */
    public long bytes() {
        return bytes;
    }

    public int largestBytes() {
        return largestBytes;
    }

    /** Returns the keys of the objects without reading their values. */
    public List<Key> keys() {
        return entries.stream().map(CachedObject::key).toList();
    }

    /** Returns the objects that have changed after the revision. */
    public ObjectPages changedSince(Revision revision) {
        var changed = new ObjectPages(source, at);
        boolean wasPreviousChanged = false;
        for (int i = 0; i < entries.size(); i++) {
            boolean isChanged = revision.isBefore(entries.get(i).revision());
            if (isChanged) {
                changed.append(entries.get(i), wasPreviousChanged && adjacent.get(i));
            }
            wasPreviousChanged = isChanged;
        }
        return changed;
    }

    /** Returns the digest of the objects without reading their values. */
    public String digest(String storagePrefix) {
        var digest = new ListDigest();
        for (CachedObject entry : entries) {
            digest.add(
                    entry.key().bytes().utf8().substring(storagePrefix.length()),
                    entry.revision().toString());
        }
        return digest.text();
    }

    CachedObject entry(int index) {
        return entries.get(index);
    }

    /** Reads the first value that is not cached, so that an unavailable store fails the request before its response begins. */
    public void requireReadable() {
        entries.stream()
                .filter(entry -> entry.cachedBytes() == 0)
                .findFirst()
                .ifPresent(entry -> source.read(entry, at));
    }

    @Override
    public StoredObject get(int index) {
        StoredObject cached = entries.get(index).cached();
        if (cached != null) {
            return cached;
        }
        if (index < pageStart || index >= pageStart + page.size()) {
            page = source.read(entries.subList(index, pageEnd(index)), at);
            pageStart = index;
        }
        StoredObject object = page.get(index - pageStart);
        if (index == pageStart + page.size() - 1) {
            page = List.of();
        }
        return object;
    }

    private int pageEnd(int start) {
        int end = start + 1;
        long pageBytes = entries.get(start).length();
        while (end < entries.size() && adjacent.get(end) && end - start < PAGE_ITEMS) {
            pageBytes += entries.get(end).length();
            if (pageBytes > PAGE_BYTES) {
                break;
            }
            end++;
        }
        return end;
    }
}
