package io.kvorum.apiserver.http;

import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;

/**
 * Copies request and response bodies for auditing as they stream. The total size is bounded, and a client gets at most half of what
 * the other clients leave. A body that does not fit is omitted. Thread-safe.
 */
public final class BodyCopies {
    private final Map<String, Long> bytesByClient = new HashMap<>();
    private long left;

    public BodyCopies(long maxBytes) {
        this.left = maxBytes;
    }

    /** @param most the maximum number of bytes to copy from this body */
    public Copy begin(String client, int most) {
        return new Copy(client, most);
    }

    private synchronized boolean take(String client, int count) {
        long held = bytesByClient.getOrDefault(client, 0L) + count;
        if (held > left - count) {
            return false;
        }
        bytesByClient.put(client, held);
        left -= count;
        return true;
    }

    private synchronized void release(String client, int count) {
        bytesByClient.computeIfPresent(client, (_, held) -> held == count ? null : held - count);
        left += count;
    }

    /** The copy of one body. Used by one thread at a time. */
    public final class Copy implements AutoCloseable {
        private final String client;
        private final int most;
        private ByteArrayOutputStream bytes = new ByteArrayOutputStream(0);
        private boolean isCut;

        private Copy(String client, int most) {
            this.client = client;
            this.most = most;
        }

        InputStream of(InputStream body) {
            return new FilterInputStream(body) {
                @Override
                public int read() throws IOException {
                    int next = super.read();
                    if (next >= 0) {
                        add(new byte[] {(byte) next}, 0, 1);
                    }
                    return next;
                }

                @Override
                public int read(byte[] buffer, int offset, int length) throws IOException {
                    int count = super.read(buffer, offset, length);
                    if (count > 0) {
                        add(buffer, offset, count);
                    }
                    return count;
                }
            };
        }

        OutputStream of(OutputStream body) {
            return new FilterOutputStream(body) {
                @Override
                public void write(int next) throws IOException {
                    out.write(next);
                    add(new byte[] {(byte) next}, 0, 1);
                }

                @Override
                public void write(byte[] buffer, int offset, int length) throws IOException {
                    out.write(buffer, offset, length);
                    add(buffer, offset, length);
                }
            };
        }

        private void add(byte[] buffer, int offset, int count) {
            if (isCut) {
                return;
            }
            if (bytes.size() + count > most || !take(client, count)) {
                cut();
            } else {
                bytes.write(buffer, offset, count);
            }
        }

        /** Omits the body. */
        public void cut() {
            isCut = true;
            close();
        }

        /** Returns true if the body exceeded the limit, in which case the copy is empty. */
        public boolean isCut() {
            return isCut;
        }

        public byte[] bytes() {
            return bytes.toByteArray();
        }

        public int size() {
            return bytes.size();
        }

        /** Releases the copy's share of the limit. */
        @Override
        public void close() {
            release(client, bytes.size());
            bytes = new ByteArrayOutputStream(0);
        }
    }
}
