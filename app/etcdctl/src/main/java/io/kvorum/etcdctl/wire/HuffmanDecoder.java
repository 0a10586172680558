package io.kvorum.etcdctl.wire;

import java.io.ByteArrayOutputStream;
import java.io.IOException;

/**
 * Decodes HPACK's Huffman code (RFC 7541, appendix B). The code is canonical, so the code lengths define it: codes of one length are
 * consecutive in byte order, and longer codes follow the shorter ones.
 */
final class HuffmanDecoder {
    private static final int LONGEST = 30;
    private static final int END_OF_STRING = 256;
    /** The length of each byte's Huffman code, as a letter: a means 5 bits, b means 6, and so on. */
    private static final String LENGTHS = "isxxxxxxxtzxxzxxxxxxxxzxxxxxxxxxbffhibdgffdgdbbbaaabbbbbbbcdkbhf"
            + "ibccccccccccccccccccccccdcdioijbkabababbbaccbbbabcbaabccccckgjix"
            + "prpprrrsrssssststtrstssssqrsrsstrqprrssqsrrtqrssqqrqsrssprrrsrrs"
            + "vvporsruvvvwwvtuoqvwwvwtqqvvxwwwptpqrqqsrruuttvsvwvvwwwwwxwwwwwv";

    /**
     * The decoding tables: the byte values in the order of their codes and, for each code length, the first code and the index of that
     * code's byte value.
     */
    private static final short[] BYTES = new short[END_OF_STRING + 1];

    private static final int[] FIRST = new int[LONGEST + 2];
    private static final int[] PLACE = new int[LONGEST + 2];

    static {
        int code = 0;
        int place = 0;
        for (int length = 5; length <= LONGEST; length++) {
            FIRST[length] = code;
            PLACE[length] = place;
            for (int each = 0; each < END_OF_STRING; each++) {
                if (LENGTHS.charAt(each) - 'a' + 5 == length) {
                    BYTES[place++] = (short) each;
                    code++;
                }
            }
            code <<= 1;
        }
        BYTES[place] = END_OF_STRING;
        PLACE[LONGEST + 1] = place + 1;
    }

    private HuffmanDecoder() {}

    static byte[] decode(byte[] text, int from, int to) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream((to - from) * 2);
        int code = 0;
        int length = 0;
        for (int bit = from * 8; bit < to * 8; bit++) {
            code = (code << 1) | ((text[bit >> 3] >> (7 - (bit & 7))) & 1);
            length++;
            int offset = code - FIRST[length];
            if (offset >= 0 && PLACE[length] + offset < PLACE[length + 1]) {
                int found = BYTES[PLACE[length] + offset];
                if (found == END_OF_STRING) {
                    throw new IOException("a header contains the Huffman EOS symbol");
                }
                out.write(found);
                code = 0;
                length = 0;
            } else if (length == LONGEST) {
                throw new IOException("a header contains an invalid Huffman code");
            }
        }
        // the remaining bits are padding
        return out.toByteArray();
    }
}
