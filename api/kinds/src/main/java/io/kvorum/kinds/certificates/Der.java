package io.kvorum.kinds.certificates;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.util.Arrays;

/** One element of DER-encoded ASN.1. Immutable. Malformed input causes an {@link IllegalArgumentException}. */
final class Der {
    static final int BIT_STRING = 0x03;
    static final int OCTET_STRING = 0x04;
    static final int SEQUENCE = 0x30;
    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int MAX_LENGTH_BYTES = 3;

    private final byte[] bytes;
    private final int start;
    private final int contentStart;
    private final int end;

    private Der(byte[] bytes, int start, int limit) {
        expect(limit - start >= 2);
        int first = bytes[start + 1] & 0xff;
        int lengthBytes = first < 0x80 ? 0 : first - 0x80;
        this.bytes = bytes;
        this.start = start;
        this.contentStart = start + 2 + lengthBytes;
        expect(lengthBytes <= MAX_LENGTH_BYTES && contentStart <= limit);
        this.end = contentStart + (first < 0x80 ? first : new BigInteger(1, bytes, start + 2, lengthBytes).intValue());
        expect(end <= limit);
    }

    static Der parse(byte[] bytes) {
        Der element = new Der(bytes, 0, bytes.length);
        expect(element.end == bytes.length);
        return element;
    }

    static byte[] encode(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(content::writeBytes);
        ByteArrayOutputStream element = new ByteArrayOutputStream();
        element.write(tag);
        if (content.size() >= 0x80) {
            int lengthBytes = Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(content.size()), Byte.SIZE);
            element.write(0x80 + lengthBytes);
            for (int i = lengthBytes - 1; i > 0; i--) {
                element.write(content.size() >> (i * Byte.SIZE));
            }
        }
        element.write(content.size());
        element.writeBytes(content.toByteArray());
        return element.toByteArray();
    }

    /** The element at this position of a sequence. */
    Der item(int index) {
        expect(tag() == SEQUENCE);
        Der item = new Der(bytes, contentStart, end);
        for (int i = 0; i < index; i++) {
            item = new Der(bytes, item.end, end);
        }
        return item;
    }

    int tag() {
        return bytes[start] & 0xff;
    }

    byte[] encoded() {
        return Arrays.copyOfRange(bytes, start, end);
    }

    byte[] bits() {
        expect(tag() == BIT_STRING && contentStart < end);
        return Arrays.copyOfRange(bytes, contentStart + 1, end);
    }

    /** An object identifier in dotted form. */
    String identifier() {
        expect(tag() == OBJECT_IDENTIFIER);
        StringBuilder text = new StringBuilder();
        long arc = 0;
        for (int i = contentStart; i < end; i++) {
            arc = (arc << 7) | (bytes[i] & 0x7f);
            if (bytes[i] >= 0) {
                text.append(text.isEmpty() ? arc / 40 + "." + arc % 40 : "." + arc);
                arc = 0;
            }
        }
        return text.toString();
    }

    private static void expect(boolean condition) {
        if (!condition) {
            throw new IllegalArgumentException("malformed DER");
        }
    }
}
