package io.kvorum.apimachinery.protobuf;

import io.kvorum.model.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Writes protobuf backwards (value, length, tag), because a message's length precedes its content. Not thread-safe.
 *
 * <p>It does not use {@code CodedOutputStream}, which writes only forwards and so needs an extra pass to compute the lengths.
 */
final class WireWriter {
    private static final int FIRST_BYTES = 4 << 10;

    private byte[] bytes;
    private int start;

    WireWriter() {
        this(FIRST_BYTES);
    }

    WireWriter(int expectedBytes) {
        bytes = new byte[expectedBytes];
        start = expectedBytes;
    }

    /** Returns the number of bytes written. */
    int size() {
        return bytes.length - start;
    }

    byte[] toByteArray() {
        return Arrays.copyOfRange(bytes, start, bytes.length);
    }

    private void ensureCapacity(int needed) {
        if (needed > start) {
            int size = size();
            byte[] larger = new byte[Math.max(Math.addExact(size, needed), Math.multiplyExact(bytes.length, 2))];
            System.arraycopy(bytes, start, larger, larger.length - size, size);
            start = larger.length - size;
            bytes = larger;
        }
    }

    void raw(byte[] value) {
        ensureCapacity(value.length);
        start -= value.length;
        System.arraycopy(value, 0, bytes, start, value.length);
    }

    void raw(Bytes value) {
        ensureCapacity(value.length());
        start -= value.length();
        value.copyTo(bytes, start);
    }

    void clear() {
        start = bytes.length;
    }

    static int varintLength(long value) {
        return (63 - Long.numberOfLeadingZeros(value | 1)) / 7 + 1;
    }

    void varint(long value) {
        int length = varintLength(value);
        ensureCapacity(length);
        start -= length;
        long left = value;
        for (int i = 0; i < length - 1; i++) {
            bytes[start + i] = (byte) (left | 0x80);
            left >>>= 7;
        }
        bytes[start + length - 1] = (byte) left;
    }

    void tag(int number, WireType type) {
        varint(MessageField.tag(number, type));
    }

    void number(int field, long value) {
        varint(value);
        tag(field, WireType.VARINT);
    }

    void fixedDouble(double value) {
        ensureCapacity(8);
        start -= 8;
        long bits = Double.doubleToRawLongBits(value);
        for (int i = 0; i < 8; i++) {
            bytes[start + i] = (byte) (bits >>> (8 * i));
        }
    }

    /** Writes a length-prefixed string. */
    void string(String text) {
        bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    void string(int field, String text) {
        string(text);
        tag(field, WireType.LENGTH);
    }

    void bytes(byte[] value) {
        raw(value);
        varint(value.length);
    }

    void bytes(int field, byte[] value) {
        bytes(value);
        tag(field, WireType.LENGTH);
    }

    void bytes(int field, Bytes value) {
        raw(value);
        varint(value.length());
        tag(field, WireType.LENGTH);
    }

    /** Writes the number of bytes written since the buffer had the given size. */
    void lengthSince(int size) {
        varint(size() - size);
    }

    /** Wraps everything written since the given size in a length-delimited field. */
    void closeField(int field, int size) {
        lengthSince(size);
        tag(field, WireType.LENGTH);
    }
}
