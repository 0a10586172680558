package io.kvorum.apiserver.http;

import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Copies request and response bodies for auditing as they stream. The total size is bounded; a body that does not fit is omitted.
 * Thread-safe.
 */
public final class BodyCopies {
    private final AtomicLong left;

    public BodyCopies(long maxBytes) {
        this.left = new AtomicLong(maxBytes);
    }

    /** @param most the maximum number of bytes to copy from this body */
    public Copy begin(int most) {
        return new Copy(most);
    }

    private boolean take(int count) {
        if (left.addAndGet(-count) >= 0) {
            return true;
        }
        left.addAndGet(count);
        return false;
    }

    /** The copy of one body. Used by one thread at a time. */
    public final class Copy implements AutoCloseable {
        private final int most;
        private ByteArrayOutputStream bytes = new ByteArrayOutputStream(0);
        private boolean isCut;

        private Copy(int most) {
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
            isCut = bytes.size() + count > most || !take(count);
            if (isCut) {
                close();
            } else {
                bytes.write(buffer, offset, count);
            }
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
            left.addAndGet(bytes.size());
            bytes = new ByteArrayOutputStream(0);
        }
    }
}
