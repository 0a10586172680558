package io.kvorum.apiserver.http;

import io.kvorum.http.Exchange;
import io.kvorum.http.ForwardingExchange;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** An exchange that records its response. Used by the responding thread. */
public final class ObservedExchange extends ForwardingExchange {
    private final List<Runnable> uponUpgrade = new ArrayList<>(2);
    private final List<Runnable> uponAnswer = new ArrayList<>(1);
    private final List<Runnable> uponFlush = new ArrayList<>(1);
    private int status;
    private long responseBytes;
    private BodyCopies.@Nullable Copy sent;
    private BodyCopies.@Nullable Copy answered;
    private IntPredicate copiedAnswers = any -> false;

    public ObservedExchange(Exchange inner) {
        super(inner);
    }

    /** Returns the response status, or 0 if none has been sent. */
    public int status() {
        return status;
    }

    /** Returns the number of bytes written to the response body so far. */
    public long responseBytes() {
        return responseBytes;
    }

    /** Registers an action to run before a protocol upgrade, after which the connection may stay open for hours. */
    public void whenUpgraded(Runnable act) {
        uponUpgrade.add(act);
    }

    /** Registers a callback for the first flush of the response, which may stream for hours. */
    public void whenFlushed(Runnable act) {
        uponFlush.add(act);
    }

    /** Registers a callback for the start of the response. */
    public void whenAnswered(Runnable act) {
        uponAnswer.add(act);
    }

    /** Copies the unread part of the request body. */
    public void copyBody(BodyCopies.Copy copy) {
        sent = copy;
    }

    /** Copies the response body if its status matches. */
    public void copyAnswer(BodyCopies.Copy copy, IntPredicate statuses) {
        answered = copy;
        copiedAnswers = statuses;
    }

    @Override
    public OutputStream respond(int newStatus) throws IOException {
        OutputStream out = super.respond(newStatus);
        status = newStatus;
        uponAnswer.forEach(Runnable::run);
        OutputStream copied = answered != null && copiedAnswers.test(newStatus) ? answered.of(out) : out;
        return new ObservedStream(copied);
    }

    @Override
    public Duplex upgrade() throws IOException {
        Duplex duplex = super.upgrade();
        status = 101;
        uponUpgrade.forEach(Runnable::run);
        uponAnswer.forEach(Runnable::run);
        return duplex;
    }

    @Override
    public InputStream body() throws IOException {
        return sent == null ? super.body() : sent.of(super.body());
    }

    /** The response stream; counts its bytes and reports when the first ones are sent. */
    private final class ObservedStream extends OutputStream {
        private final OutputStream out;

        ObservedStream(OutputStream out) {
            this.out = out;
        }

        @Override
        public void write(int value) throws IOException {
            out.write(value);
            responseBytes++;
        }

        @Override
        public void write(byte[] bytes, int start, int length) throws IOException {
            out.write(bytes, start, length);
            responseBytes += length;
        }

        @Override
        public void flush() throws IOException {
            out.flush();
            uponFlush.forEach(Runnable::run);
            uponFlush.clear();
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }
}
