package io.kvorum.etcdctl.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The subset of HPACK (RFC 7541) that a gRPC client without a dynamic table needs. Writes plain literals, and reads anything that a
 * server may send when the table size is zero. Of the static table, only the status codes are decoded.
 */
final class HeaderBlock {
    private static final int METHOD_POST = 0x83;
    private static final int SCHEME_HTTP = 0x86;
    private static final int SCHEME_HTTPS = 0x87;
    private static final int AUTHORITY = 1;
    private static final int PATH = 4;
    private static final int STATIC_ENTRIES = 61;
    private static final Map<Integer, String> STATES =
            Map.of(8, "200", 9, "204", 10, "206", 11, "304", 12, "400", 13, "404", 14, "500");

    /** A response's status (empty in trailers), and its other headers as alternating names and values. */
    record Headers(String status, List<byte[]> namesAndValues) {}

    private final byte[] block;
    private int at;

    private HeaderBlock(byte[] block) {
        this.block = block;
    }

    /** The headers of a request; {@code more} has alternating names and values. */
    static byte[] request(boolean isSecure, String authority, String path, byte[][] more) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(256);
        out.write(METHOD_POST);
        out.write(isSecure ? SCHEME_HTTPS : SCHEME_HTTP);
        out.write(AUTHORITY);
        string(authority.getBytes(ISO_8859_1), out);
        out.write(PATH);
        string(path.getBytes(ISO_8859_1), out);
        for (int i = 0; i < more.length; i += 2) {
            out.write(0);
            string(new String(more[i], ISO_8859_1).toLowerCase(Locale.ROOT).getBytes(ISO_8859_1), out);
            string(more[i + 1], out);
        }
        return out.toByteArray();
    }

    private static void string(byte[] text, ByteArrayOutputStream out) {
        int rest = text.length - 0x7f;
        out.write(Math.min(text.length, 0x7f));
        if (rest >= 0) {
            for (; rest >= 0x80; rest >>= 7) {
                out.write(rest | 0x80);
            }
            out.write(rest);
        }
        out.writeBytes(text);
    }

    static Headers read(byte[] block) throws IOException {
        try {
            return new HeaderBlock(block).read();
        } catch (ArrayIndexOutOfBoundsException | NegativeArraySizeException e) {
            throw new IOException("truncated header block", e);
        }
    }

    private Headers read() throws IOException {
        String status = "";
        List<byte[]> others = new ArrayList<>();
        while (at < block.length) {
            int first = block[at] & 0xff;
            if (first >= 0x80) {
                status = STATES.getOrDefault(known(number(0x7f)), status);
            } else if (first >= 0x20 && first < 0x40) {
                number(0x1f); // a table size update, always zero
            } else {
                int name = known(number(first >= 0x40 ? 0x3f : 0x0f));
                byte[] literal = name == 0 ? string() : null;
                byte[] value = string();
                if (STATES.containsKey(name)) {
                    status = new String(value, ISO_8859_1);
                } else if (literal != null) {
                    others.add(literal);
                    others.add(value);
                }
            }
        }
        return new Headers(status, others);
    }

    private static int known(int index) throws IOException {
        if (index > STATIC_ENTRIES) {
            throw new IOException("a header refers to the HPACK dynamic table, which this client disables");
        }
        return index;
    }

    private int number(int mask) throws IOException {
        int number = block[at++] & mask;
        if (number < mask) {
            return number;
        }
        for (int shift = 0; shift < 28; shift += 7) {
            int next = block[at++];
            number += (next & 0x7f) << shift;
            if (next >= 0) {
                return number;
            }
        }
        throw new IOException("header length is out of range");
    }

    private byte[] string() throws IOException {
        boolean isHuffman = block[at] < 0;
        int length = number(0x7f);
        int from = at;
        at += length;
        if (length > block.length - from) {
            throw new IOException("a header is longer than its frame");
        }
        return isHuffman ? HuffmanDecoder.decode(block, from, at) : Arrays.copyOfRange(block, from, at);
    }
}
