package io.kvorum.engine.entry;

import io.kvorum.model.Bytes;

/** Reads the output of {@link ByteWriter}. Byte strings share the memory of the source. Not thread-safe. */
public final class ByteReader {
    private final Bytes source;
    private int position;

    public ByteReader(Bytes source) {
        this.source = source;
    }

    int octet() {
        return source.at(position++) & 0xff;
    }

    boolean flag() {
        return octet() != 0;
    }

    long fixed() {
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = (value << 8) | octet();
        }
        return value;
    }

    public long number() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            int next = octet();
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new IllegalArgumentException("an entry contains an unterminated varint");
    }

    int count() {
        long count = number();
        if (count < 0 || count > source.length() - position) {
            throw new IllegalArgumentException(
                    "an entry declares %d items, which exceeds its remaining bytes".formatted(count));
        }
        return (int) count;
    }

    Bytes bytes() {
        int length = count();
        position += length;
        return source.slice(position - length, position);
    }

    boolean isAtEnd() {
        return position == source.length();
    }
}
