package io.kvorum.etcdserver.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;

/** Converts store values to and from protobuf messages. Stateless. */
public final class ProtoConverter {
    private ProtoConverter() {}

    public static Bytes bytes(ByteString text) {
        return Bytes.wrap(text.toByteArray());
    }

    /** Wraps the bytes without copying them, because the store's bytes are immutable. */
    public static ByteString text(Bytes bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.asReadOnlyBuffer());
    }

    /** Parses an etcd range: no end means one key, and a zero byte means all keys from this one. */
    public static KeyRange range(ByteString key, ByteString end) {
        if (end.isEmpty()) {
            return KeyRange.single(new Key(bytes(key)));
        }
        boolean isOpen = end.size() == 1 && end.byteAt(0) == 0;
        return new KeyRange(bytes(key), isOpen ? null : bytes(end));
    }

    /** Returns true if the range cannot contain any key. */
    public static boolean isEmpty(KeyRange range) {
        return range.end() != null && range.end().compareTo(range.start()) <= 0;
    }

    public static KeyValue item(io.kvorum.mvcc.KeyValue item) {
        return KeyValue.newBuilder()
                .setKey(text(item.key().bytes()))
                .setCreateRevision(item.created().value())
                .setModRevision(item.modified().value())
                .setVersion(item.version())
                .setValue(text(item.value()))
                .setLease(item.lease().value())
                .build();
    }

    public static Event event(io.kvorum.mvcc.Event event) {
        Event.Builder built = Event.newBuilder()
                .setType(
                        switch (event.type()) {
                            case PUT -> Event.EventType.PUT;
                            case DELETE -> Event.EventType.DELETE;
                        })
                .setKv(item(event.now()));
        io.kvorum.mvcc.KeyValue previous = event.previous();
        if (previous != null) {
            built.setPrevKv(item(previous));
        }
        return built.build();
    }
}
