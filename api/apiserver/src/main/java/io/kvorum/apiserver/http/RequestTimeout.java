package io.kvorum.apiserver.http;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.http.Exchange;
import io.kvorum.model.GoDuration;
import io.kvorum.model.LazyTimer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Interrupts the threads of requests that take too long. Thread-safe. */
public final class RequestTimeout {
    private enum State {
        RUNNING,
        DONE,
        TIMED_OUT
    }

    private final Duration limit;
    private final LazyTimer timer = new LazyTimer();

    public RequestTimeout(Duration limit) {
        this.limit = limit;
    }

    /** @throws ApiException 400 if the parameter {@code timeout} is not a valid duration */
    public static void checkParameter(RequestInfo request, Exchange exchange) {
        String text = exchange.query().first("timeout").orElse("");
        if (!text.isEmpty() && !LongRunning.is(request) && GoDuration.read(text).isEmpty()) {
            throw ApiException.badRequest(
                    "invalid timeout specified in the request URL - time: invalid duration \"%s\"".formatted(text));
        }
    }

    /** Starts the timer for the current thread's request, unless it is long-running. Close it after the response. */
    public Running start(RequestInfo request, Exchange exchange) {
        if (LongRunning.is(request)) {
            return Running.UNLIMITED;
        }
        return new Running(timer, wanted(exchange));
    }

    /** Returns the timeout of the request. A client can request a shorter timeout than the server's, as in {@code timeout=10s}. */
    private Duration wanted(Exchange exchange) {
        return exchange.query()
                .first("timeout")
                .flatMap(GoDuration::read)
                .filter(asked -> asked.isPositive() && asked.compareTo(limit) < 0)
                .orElse(limit);
    }

    /** The timer of one request. */
    public static final class Running implements AutoCloseable {
        private static final Running UNLIMITED = new Running();

        private final AtomicReference<State> state = new AtomicReference<>(State.RUNNING);
        private final LazyTimer.@Nullable Timeout timeout;

        private Running() {
            this.timeout = null;
        }

        private Running(LazyTimer timer, Duration limit) {
            Thread thread = Thread.currentThread();
            this.timeout = timer.schedule(limit.toNanos(), () -> interrupt(thread));
        }

        public boolean isTimedOut() {
            return state.get() == State.TIMED_OUT;
        }

        private void interrupt(Thread thread) {
            if (state.compareAndSet(State.RUNNING, State.TIMED_OUT)) {
                thread.interrupt();
            }
        }

        @Override
        public void close() {
            state.compareAndSet(State.RUNNING, State.DONE);
            if (timeout != null) {
                timeout.cancel();
            }
        }
    }
}
