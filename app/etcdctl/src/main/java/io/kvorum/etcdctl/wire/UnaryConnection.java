package io.kvorum.etcdctl.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An HTTP/2 connection (RFC 9113) that runs one call at a time on the caller's thread and starts no threads. It is unusable after an
 * exception. {@link #claim} provides mutual exclusion.
 */
final class UnaryConnection implements AutoCloseable {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;
    private static final int CONTINUATION = 9;

    private static final int ACK = 0x1;
    private static final int END_STREAM = 0x1;
    private static final int END_HEADERS = 0x4;
    private static final int PADDED = 0x8;
    private static final int PRIORITY = 0x20;

    private static final int HEADER_TABLE_SIZE = 1;
    private static final int ENABLE_PUSH = 2;
    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int MAX_FRAME_SIZE = 5;
    private static final int DEFAULT_WINDOW = 65_535;
    private static final int OUR_FRAME_SIZE = 1 << 20;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final AtomicBoolean inUse = new AtomicBoolean();

    private long connectionWindow = DEFAULT_WINDOW;
    private int streamWindowAtStart = DEFAULT_WINDOW;
    private int theirFrameSize = 16_384;
    private int lastStream = -1;
    private boolean isLeaving;
    private boolean isGreeted;
    private boolean isPingUnanswered;

    /** The stream of the current call. */
    private int stream;

    private long streamWindow;
    private UnaryResponse answer = new UnaryResponse();

    UnaryConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        this.out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), 32_768));
        out.write(PREFACE);
        frameHead(4 * 6, SETTINGS, 0, 0);
        setting(HEADER_TABLE_SIZE, 0);
        setting(ENABLE_PUSH, 0);
        setting(INITIAL_WINDOW_SIZE, Integer.MAX_VALUE);
        setting(MAX_FRAME_SIZE, OUR_FRAME_SIZE);
        allow(Integer.MAX_VALUE - DEFAULT_WINDOW);
    }

    private void setting(int name, int value) throws IOException {
        out.writeShort(name);
        out.writeInt(value);
    }

    /** Claims the connection for one call; false if it is in use or the server accepts no more calls. */
    boolean claim() {
        return !isOver() && inUse.compareAndSet(false, true);
    }

    boolean isOver() {
        return isLeaving || socket.isClosed();
    }

    void release() {
        inUse.set(false);
        if (isLeaving) {
            close();
        }
    }

    /**
     * Waits for the server's first frame. An established connection is not enough: a proxy accepts connections for a server that is
     * down, and a server rejects a client certificate only after the handshake.
     */
    void awaitServer(long end) throws IOException {
        out.flush();
        while (!isGreeted) {
            readFrame(end);
        }
    }

    /**
     * Returns true if the server is still connected; the last call may have been hours ago. Pings the server unless a call is in flight.
     */
    boolean isAlive(long end) {
        if (lastStream > 0 && claim()) {
            try {
                isPingUnanswered = true;
                frameHead(Long.BYTES, PING, 0, 0);
                out.writeLong(0);
                out.flush();
                while (isPingUnanswered) {
                    readFrame(end);
                }
            } catch (IOException e) {
                close();
            } finally {
                release();
            }
        }
        return !isOver();
    }

    /** Sends a message and waits for the complete response until {@code end}, in {@link System#nanoTime}. */
    UnaryResponse call(byte[] headers, byte[] message, long end) throws IOException {
        lastStream += 2;
        stream = lastStream;
        streamWindow = streamWindowAtStart;
        answer = new UnaryResponse();
        frameHead(headers.length, HEADERS, END_HEADERS, stream);
        out.write(headers);
        send(message, end);
        out.flush();
        while (!answer.isComplete()) {
            readFrame(end);
        }
        if (answer.bytes() > 0) {
            allow(answer.bytes()); // sent with the next call
        }
        return answer;
    }

    private void send(byte[] message, long end) throws IOException {
        int sent = 0;
        do {
            int length = (int)
                    Math.min(Math.min(message.length - sent, theirFrameSize), Math.min(connectionWindow, streamWindow));
            if (length <= 0 && sent < message.length) {
                out.flush();
                readFrame(end);
                continue;
            }
            frameHead(length, DATA, sent + length == message.length ? END_STREAM : 0, stream);
            out.write(message, sent, length);
            sent += length;
            connectionWindow -= length;
            streamWindow -= length;
        } while (sent < message.length && !answer.isComplete());
    }

    private void frameHead(int length, int type, int flags, int ofStream) throws IOException {
        out.writeByte(length >> 16);
        out.writeShort(length);
        out.writeByte(type);
        out.writeByte(flags);
        out.writeInt(ofStream);
    }

    private void allow(int more) throws IOException {
        frameHead(4, WINDOW_UPDATE, 0, 0);
        out.writeInt(more);
    }

    private void readFrame(long end) throws IOException {
        long left = end - System.nanoTime();
        if (left <= 0) {
            throw new SocketTimeoutException("timed out waiting for a response");
        }
        socket.setSoTimeout((int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(left) + 1));
        int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
        int type = in.readUnsignedByte();
        int flags = in.readUnsignedByte();
        int ofStream = in.readInt() & Integer.MAX_VALUE;
        if (length > OUR_FRAME_SIZE) {
            throw new IOException("a frame of " + length + " bytes is longer than allowed");
        }
        byte[] content = in.readNBytes(length);
        if (content.length < length) {
            throw new IOException("the connection closed in the middle of a frame");
        }
        take(type, flags, ofStream, content);
    }

    private void take(int type, int flags, int ofStream, byte[] content) throws IOException {
        boolean isOurs = ofStream == stream && !answer.isComplete();
        switch (type) {
            case DATA -> {
                if (isOurs) {
                    answer.data(unpadded(content, flags, 0), (flags & END_STREAM) != 0);
                }
            }
            case HEADERS -> {
                byte[] block = unpadded(content, flags, (flags & PRIORITY) == 0 ? 0 : 5);
                boolean isWhole = (flags & END_HEADERS) != 0;
                byte[] whole = isWhole ? block : continued(block, ofStream);
                if (isOurs) {
                    answer.headers(HeaderBlock.read(whole), (flags & END_STREAM) != 0);
                }
            }
            case RST_STREAM -> {
                if (isOurs) {
                    answer.reset(number(content, 0));
                }
            }
            case SETTINGS -> {
                isGreeted = true;
                if ((flags & ACK) == 0) {
                    settings(content);
                    frameHead(0, SETTINGS, ACK, 0);
                    out.flush();
                }
            }
            case PING -> {
                if ((flags & ACK) == 0) {
                    frameHead(content.length, PING, ACK, 0);
                    out.write(content);
                    out.flush();
                } else {
                    isPingUnanswered = false;
                }
            }
            case GOAWAY -> {
                isLeaving = true;
                if ((number(content, 0) & Integer.MAX_VALUE) < stream) {
                    throw new IOException("the server sent GOAWAY");
                }
            }
            case WINDOW_UPDATE -> {
                int more = number(content, 0) & Integer.MAX_VALUE;
                if (ofStream == 0) {
                    connectionWindow += more;
                } else if (isOurs) {
                    streamWindow += more;
                }
            }
            default -> {
                // an irrelevant or unknown frame type
            }
        }
    }

    /** The frames of one header block are never interleaved with others. */
    private byte[] continued(byte[] first, int ofStream) throws IOException {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        whole.writeBytes(first);
        int flags;
        do {
            int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
            int type = in.readUnsignedByte();
            flags = in.readUnsignedByte();
            if (type != CONTINUATION || in.readInt() != ofStream || whole.size() + length > OUR_FRAME_SIZE) {
                throw new IOException("expected a CONTINUATION frame");
            }
            whole.writeBytes(in.readNBytes(length));
        } while ((flags & END_HEADERS) == 0);
        return whole.toByteArray();
    }

    private static byte[] unpadded(byte[] content, int flags, int priority) throws IOException {
        boolean isPadded = (flags & PADDED) != 0;
        int from = priority + (isPadded ? 1 : 0);
        int to = content.length - (isPadded ? content[0] & 0xff : 0);
        if (from > to) {
            throw new IOException("a frame's padding exceeds its length");
        }
        return from == 0 && to == content.length ? content : Arrays.copyOfRange(content, from, to);
    }

    private void settings(byte[] content) throws IOException {
        for (int at = 0; at + 6 <= content.length; at += 6) {
            int value = number(content, at + 2);
            switch (content[at + 1]) {
                case INITIAL_WINDOW_SIZE -> {
                    streamWindow += value - streamWindowAtStart;
                    streamWindowAtStart = value;
                }
                case MAX_FRAME_SIZE -> theirFrameSize = value;
                default -> {
                    // one unary call at a time never exceeds these limits
                }
            }
        }
    }

    private static int number(byte[] content, int at) throws IOException {
        if (content.length < at + 4) {
            throw new IOException("a frame is too short");
        }
        return (content[at] & 0xff) << 24
                | (content[at + 1] & 0xff) << 16
                | (content[at + 2] & 0xff) << 8
                | (content[at + 3] & 0xff);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // the connection is discarded anyway
        }
    }
}
