package io.kvorum.registry.cache;

import io.kvorum.apimachinery.codec.ObjectScanner.Scanned;
import io.kvorum.apimachinery.selector.Selection;
import io.kvorum.apimachinery.selector.SelectorProjection;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.Revision;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * One revision of an object in the watch cache. It holds the value while that fits the cache's budget; afterwards it holds only what
 * selectors need, and the value is read from the store. Thread-safe.
 */
public final class CachedObject {
    private static final int MAX_PROJECTION_BYTES = 1024;

    private final Key key;
    private final long revision;
    private final int length;
    private final int heapBytes;
    private final int nodeNameHash;
    private final boolean isAsStored;
    private volatile @Nullable Bytes value;
    private volatile @Nullable Bytes projection;
    private volatile @Nullable Bytes protobuf;

    /** @param isDecoded whether built-in components keep decoded copies of the object */
    CachedObject(StoredObject object, boolean isDecoded, int nodeNameHash) {
        this.nodeNameHash = nodeNameHash;
        // The key may be a slice of the record that holds the value.
        this.key = new Key(Bytes.wrap(object.key().bytes().toByteArray()));
        this.revision = object.revision().value();
        this.length = object.value().length();
        this.heapBytes = HeapEstimate.of(object.value(), isDecoded);
        this.isAsStored = object.isAsStored();
        this.value = object.value();
    }

    public Key key() {
        return key;
    }

    Revision revision() {
        return new Revision(revision);
    }

    /** Returns the value's size, even if it is evicted. */
    public int length() {
        return length;
    }

    /** The estimated heap that the object costs in the whole process, apart from its cached value. */
    int heapBytes() {
        return heapBytes;
    }

    /** See {@link NodeNameHash}. */
    int nodeNameHash() {
        return nodeNameHash;
    }

    /** Returns true if the value has the same bytes as in the store; false if it was decrypted or converted. */
    boolean isAsStored() {
        return isAsStored;
    }

    int cachedBytes() {
        return value == null ? 0 : length;
    }

    /** Returns the cached object; null if its value must be read from the store. */
    @Nullable
    StoredObject cached() {
        Bytes json = value;
        return json == null ? null : new StoredObject(this, json);
    }

    /** Returns the message that {@link ProtobufCache} keeps; null for none. */
    @Nullable
    Bytes protobuf() {
        return protobuf;
    }

    void setProtobuf(@Nullable Bytes message) {
        protobuf = message;
    }

    /** Returns whether the object matches the selection; empty if only the evicted value can decide that. */
    Optional<Boolean> matches(Selection selection, SelectorProjection projector, boolean isNamespaced) {
        if (selection.isEverything()) {
            return Optional.of(true);
        }
        Bytes json = value;
        if (json != null) {
            return Optional.of(selection.matches(json));
        }
        Scanned attributes = projector.covers(selection) ? attributes(projector, isNamespaced) : null;
        return attributes == null ? Optional.empty() : Optional.of(selection.matches(attributes));
    }

    /** The labels and selectable fields; null when only the value in the store has them. */
    @Nullable
    Scanned attributes(SelectorProjection projector, boolean isNamespaced) {
        Bytes cached = value;
        Bytes json = cached == null ? projection : cached;
        if (json == null) {
            return null;
        }
        String path = key.bytes().utf8();
        int slash = path.lastIndexOf('/');
        String namespace = isNamespaced ? path.substring(path.lastIndexOf('/', slash - 1) + 1, slash) : "";
        return projector.attributes(json, namespace, path.substring(slash + 1));
    }

    /** Drops the value. Keeps the labels and selectable fields, unless they are large too. */
    void evict(SelectorProjection projector) {
        Bytes json = value;
        if (json == null) {
            return;
        }
        try {
            Bytes reduced = projector.of(json);
            projection = reduced.length() <= MAX_PROJECTION_BYTES ? reduced : null;
        } catch (JacksonException | UnsupportedOperationException e) {
            projection = null; // another program stored labels that are not strings
        }
        value = null;
    }

    /** Drops the value of a revision that has been replaced. A slow list may still refer to it. */
    void release() {
        value = null;
    }
}
