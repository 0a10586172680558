package io.kvorum.mvcc.wire;

import io.kvorum.model.Bytes;

/**
 * Reads protobuf fields sequentially. Throws {@link IllegalArgumentException} on malformed input. Not thread-safe.
 *
 * <p>Returns slices of the source. protobuf-java's {@code CodedInputStream} would copy every record, because {@link Bytes} exposes
 * only a read-only buffer.
 */
public final class WireReader {
    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED32 = 5;

    private final Bytes source;
    private int position;
    private int field;
    private int type;

    public WireReader(Bytes source) {
        this.source = source;
    }

    /** Advances to the next field. Returns false at the end of the message. */
    public boolean next() {
        if (position >= source.length()) {
            return false;
        }
        long tag = varint();
        field = (int) (tag >>> 3);
        type = (int) (tag & 7);
        return true;
    }

    public int field() {
        return field;
    }

    public long number() {
        return varint();
    }

    public Bytes bytes() {
        int start = lengthAhead();
        return source.slice(start, position);
    }

    public void skip() {
        switch (type) {
            case VARINT -> varint();
            case FIXED64 -> position += 8;
            case LENGTH_DELIMITED -> lengthAhead();
            case FIXED32 -> position += 4;
            default -> throw new IllegalArgumentException("unknown wire type " + type + " in a stored record");
        }
    }

    private int lengthAhead() {
        long size = varint();
        if (size < 0 || size > source.length() - position) {
            throw new IllegalArgumentException(
                    "a stored record declares %d bytes but has %d left".formatted(size, source.length() - position));
        }
        int start = position;
        position += (int) size;
        return start;
    }

    private long varint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            byte next = source.at(position++);
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a stored record contains an unterminated varint");
    }
}
