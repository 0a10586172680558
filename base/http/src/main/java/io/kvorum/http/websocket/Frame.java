package io.kvorum.http.websocket;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A WebSocket frame (RFC 6455). The payload is not copied and belongs to the holder of the frame. */
public final class Frame {
    public static final int CONTINUATION = 0;
    public static final int TEXT = 1;
    public static final int BINARY = 2;
    public static final int CLOSE = 8;
    public static final int PING = 9;
    public static final int PONG = 10;
    /** The largest frame that {@link #read} accepts. */
    public static final int MAX_BYTES = 1 << 20;

    private static final int FINAL = 0x80;
    private static final int RESERVED = 0x70;
    private static final int MASKED = 0x80;
    private static final int TWO_BYTES = 126;
    private static final int EIGHT_BYTES = 127;
    private static final int MASK_BYTES = 4;
    private static final int HEAD_BYTES = 14;

    private final int kind;
    private final boolean isLast;
    private final byte[] payload;

    public Frame(int kind, boolean isLast, byte[] payload) {
        this.kind = kind;
        this.isLast = isLast;
        this.payload = payload;
    }

    public int kind() {
        return kind;
    }

    /** Returns true if this is the last frame of its message. */
    public boolean isLast() {
        return isLast;
    }

    public byte[] payload() {
        return payload;
    }

    /** @throws IOException also for an invalid frame */
    public static Frame read(DataInputStream in) throws IOException {
        Incoming incoming = new Incoming(in);
        if (incoming.remaining > MAX_BYTES) {
            throw new IOException(
                    "received a frame of %d bytes; the limit is %d".formatted(incoming.remaining, MAX_BYTES));
        }
        return incoming.next(MAX_BYTES);
    }

    /** A frame whose header has been read, and whose payload is read in fragments. */
    static final class Incoming {
        private final DataInputStream in;
        private final boolean isLast;
        private final byte @Nullable [] mask;
        private int kind;
        private long remaining;

        Incoming(DataInputStream in) throws IOException {
            this.in = in;
            int first = in.readUnsignedByte();
            int second = in.readUnsignedByte();
            if ((first & RESERVED) != 0) {
                throw new IOException("received a frame of an extension that was not negotiated");
            }
            kind = first & 0x0f;
            isLast = (first & FINAL) != 0;
            remaining = switch (second & ~MASKED) {
                case TWO_BYTES -> in.readUnsignedShort();
                case EIGHT_BYTES -> in.readLong();
                default -> second & ~MASKED;
            };
            if (remaining < 0 || (kind >= CLOSE && remaining >= TWO_BYTES)) {
                throw new IOException("received a frame with the invalid length " + remaining);
            }
            mask = (second & MASKED) == 0 ? null : exactly(in, MASK_BYTES);
        }

        boolean hasMore() {
            return remaining > 0;
        }

        /** @param maxBytes a multiple of the mask's length */
        Frame next(int maxBytes) throws IOException {
            byte[] payload = exactly(in, (int) Math.min(remaining, maxBytes));
            remaining -= payload.length;
            if (mask != null) {
                apply(mask, payload);
            }
            Frame fragment = new Frame(kind, isLast && remaining == 0, payload);
            kind = CONTINUATION;
            return fragment;
        }
    }

    private static byte[] exactly(DataInputStream in, int count) throws IOException {
        byte[] bytes = in.readNBytes(count);
        if (bytes.length < count) {
            throw new EOFException("the connection was closed in the middle of a frame");
        }
        return bytes;
    }

    private static void apply(byte[] mask, byte[] bytes) {
        for (int at = 0; at < bytes.length; at++) {
            bytes[at] ^= mask[at % MASK_BYTES];
        }
    }

    /** @param mask four bytes, which the client side must use; null for the server side */
    public byte[] encode(byte @Nullable [] mask) {
        ByteBuffer out = ByteBuffer.allocate(HEAD_BYTES + payload.length);
        out.put((byte) (kind | (isLast ? FINAL : 0)));
        int marked = mask == null ? 0 : MASKED;
        if (payload.length < TWO_BYTES) {
            out.put((byte) (marked | payload.length));
        } else if (payload.length <= 0xffff) {
            out.put((byte) (marked | TWO_BYTES)).putShort((short) payload.length);
        } else {
            out.put((byte) (marked | EIGHT_BYTES)).putLong(payload.length);
        }
        if (mask == null) {
            out.put(payload);
        } else {
            byte[] hidden = payload.clone();
            apply(mask, hidden);
            out.put(mask).put(hidden);
        }
        byte[] encoded = new byte[out.position()];
        out.flip().get(encoded);
        return encoded;
    }
}
