package io.kvorum.mvcc.auth;

import io.kvorum.model.Bytes;
import io.kvorum.model.Key;
import io.kvorum.model.KeyRange;
import io.kvorum.model.WireReader;
import io.kvorum.mvcc.wire.WireWriter;
import java.util.List;

/** A role's permission on a key range. As in etcd, an empty range end means one key, and a zero byte means no upper bound. */
public record Permission(Kind kind, Bytes key, Bytes rangeEnd) {
    private static final int KIND = 1;
    private static final int KEY = 2;
    private static final int RANGE_END = 3;
    private static final List<Kind> KINDS = List.of(Kind.values());

    /** The permission type, in the order of etcd's numbers. */
    public enum Kind {
        READ,
        WRITE,
        READ_WRITE
    }

    /** Returns true if the range is not empty. etcd does not grant permissions on an empty range. */
    public boolean hasKeys() {
        return !key.isEmpty() && (rangeEnd.isEmpty() || isOpen() || key.compareTo(rangeEnd) < 0);
    }

    private boolean isOpen() {
        return rangeEnd.length() == 1 && rangeEnd.at(0) == 0;
    }

    public boolean isAbout(Bytes otherKey, Bytes otherEnd) {
        return key.equals(otherKey) && rangeEnd.equals(otherEnd);
    }

    boolean allows(boolean writes) {
        return kind == Kind.READ_WRITE || kind == (writes ? Kind.WRITE : Kind.READ);
    }

    KeyRange range() {
        if (rangeEnd.isEmpty()) {
            return key.isEmpty() ? KeyRange.between(key, key) : KeyRange.single(new Key(key));
        }
        return new KeyRange(key, isOpen() ? null : rangeEnd);
    }

    /** Encodes the permission as the protobuf message {@code authpb.Permission}. */
    Bytes encode() {
        WireWriter out = new WireWriter(64);
        out.number(KIND, KINDS.indexOf(kind));
        out.bytes(KEY, key);
        out.bytes(RANGE_END, rangeEnd);
        return out.toBytes();
    }

    static Permission decode(Bytes bytes) {
        Kind kind = Kind.READ;
        Bytes key = Bytes.EMPTY;
        Bytes end = Bytes.EMPTY;
        WireReader in = new WireReader(bytes);
        while (in.next()) {
            switch (in.field()) {
                case KIND -> kind = KINDS.get((int) in.varint());
                case KEY -> key = in.bytes();
                case RANGE_END -> end = in.bytes();
                default -> in.skip();
            }
        }
        return new Permission(kind, key, end);
    }
}
