package io.kvorum.model;

import java.nio.charset.StandardCharsets;
import java.util.function.Function;

/**
 * Reads protobuf tags and values from untrusted input. Not thread-safe.
 *
 * <p>It does not use {@code CodedInputStream}, which cannot report Kubernetes's error messages, truncates lengths to 32 bits, and
 * would copy every stored record.
 */
public final class WireReader {
    private static final int MAX_GROUPS = 64;

    private static final int VARINT = 0;
    private static final int FIXED64 = 1;
    private static final int LENGTH = 2;
    private static final int GROUP_START = 3;
    private static final int GROUP_END = 4;
    private static final int FIXED32 = 5;

    private final byte[] bytes;
    private final Function<String, RuntimeException> malformed;
    private int position;
    private int end;
    private int currentTag;

    /** @param malformed creates the exception for malformed input from the problem */
    public WireReader(byte[] bytes, int start, int end, Function<String, RuntimeException> malformed) {
        this.bytes = bytes;
        this.position = start;
        this.end = end;
        this.malformed = malformed;
    }

    /** Reads a stored record, and throws {@link IllegalArgumentException} if it is malformed. */
    public WireReader(Bytes record) {
        this(
                record.array,
                record.from,
                record.from + record.length(),
                problem -> new IllegalArgumentException("a stored record is malformed: " + problem));
    }

    /** Advances to the next field without checking its tag. Returns false at the end of the message. */
    public boolean next() {
        if (isAtEnd()) {
            return false;
        }
        currentTag = (int) varint();
        return true;
    }

    /** Returns the number of the field that {@link #next} found. */
    public int field() {
        return currentTag >>> 3;
    }

    public boolean isAtEnd() {
        return position == end;
    }

    public int position() {
        return position;
    }

    public int tag() {
        long tag = varint();
        if (tag <= 7 || tag > 0xffff_ffffL) {
            throw malformed.apply("illegal tag " + Long.toUnsignedString(tag));
        }
        return (int) tag;
    }

    public long varint() {
        long value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            if (position == end) {
                throw endedEarly();
            }
            byte next = bytes[position++];
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw malformed.apply("integer overflow");
    }

    public double fixedDouble() {
        need(8);
        long bits = 0;
        for (int i = 7; i >= 0; i--) {
            bits = (bits << 8) | (bytes[position + i] & 0xff);
        }
        position += 8;
        return Double.longBitsToDouble(bits);
    }

    public String string() {
        int length = length();
        String text = new String(bytes, position, length, StandardCharsets.UTF_8);
        position += length;
        return text;
    }

    /** Returns a length-delimited value, which shares the input's memory. */
    public Bytes bytes() {
        int length = length();
        position += length;
        return length == 0 ? Bytes.EMPTY : new Bytes(bytes, position - length, length);
    }

    private int length() {
        long length = varint();
        if (length < 0 || length > Integer.MAX_VALUE) {
            throw malformed.apply("negative length found during unmarshaling");
        }
        need((int) length);
        return (int) length;
    }

    private void need(int count) {
        if (count > end - position) {
            throw endedEarly();
        }
    }

    /** Limits the reader to the nested message that follows, and returns the previous limit for {@link #leave}. */
    public int enter() {
        int length = length();
        int outer = end;
        end = position + length;
        return outer;
    }

    public void leave(int outer) {
        position = end;
        end = outer;
    }

    /** Skips the field that {@link #next} found. */
    public void skip() {
        skip(currentTag);
    }

    public void skip(int tag) {
        skip(tag, 0);
    }

    private void skip(int tag, int groups) {
        switch (tag & 7) {
            case VARINT -> varint();
            case FIXED64 -> skipBytes(8);
            case FIXED32 -> skipBytes(4);
            case LENGTH -> skipBytes(length());
            case GROUP_START -> skipGroup(groups + 1);
            case GROUP_END -> throw malformed.apply("unexpected end of group");
            default -> throw malformed.apply("illegal wireType " + (tag & 7));
        }
    }

    private void skipBytes(int count) {
        need(count);
        position += count;
    }

    private void skipGroup(int groups) {
        if (groups > MAX_GROUPS) {
            throw malformed.apply("groups are nested too deep");
        }
        while (true) {
            int tag = tag();
            if ((tag & 7) == GROUP_END) {
                return;
            }
            skip(tag, groups);
        }
    }

    private RuntimeException endedEarly() {
        return malformed.apply("unexpected EOF");
    }
}
