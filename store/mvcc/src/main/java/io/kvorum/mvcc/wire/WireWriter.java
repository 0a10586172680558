package io.kvorum.mvcc.wire;

import io.kvorum.model.Bytes;
import java.util.Arrays;

/**
 * Writes protobuf fields in the given order, and omits zero values as proto3 does. Not thread-safe.
 *
 * <p>protobuf-java's {@code CodedOutputStream} would copy every value twice, because {@link Bytes} exposes only a read-only buffer.
 */
public final class WireWriter {
    private static final int VARINT = 0;
    private static final int LENGTH_DELIMITED = 2;

    private byte[] target;
    private int length;

    public WireWriter(int expectedBytes) {
        target = new byte[expectedBytes];
    }

    public void number(int field, long value) {
        if (value != 0) {
            varint(((long) field << 3) | VARINT);
            varint(value);
        }
    }

    public void bytes(int field, Bytes value) {
        if (!value.isEmpty()) {
            varint(((long) field << 3) | LENGTH_DELIMITED);
            varint(value.length());
            space(value.length());
            value.copyTo(target, length);
            length += value.length();
        }
    }

    /** Writes an element of a repeated field, even if it is empty. */
    public void element(int field, Bytes value) {
        if (value.isEmpty()) {
            varint(((long) field << 3) | LENGTH_DELIMITED);
            varint(0);
        } else {
            bytes(field, value);
        }
    }

    private void varint(long value) {
        space(10);
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            target[length++] = (byte) ((rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        target[length++] = (byte) rest;
    }

    private void space(int bytes) {
        if (length + bytes > target.length) {
            target = Arrays.copyOf(target, Math.max(target.length * 2, length + bytes));
        }
    }

    public Bytes toBytes() {
        return Bytes.wrap(target).slice(0, length);
    }
}
