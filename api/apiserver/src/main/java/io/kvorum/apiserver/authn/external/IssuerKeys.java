package io.kvorum.apiserver.authn.external;

import io.kvorum.model.task.BackgroundTask;
import io.kvorum.pki.token.JsonWebKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The signing keys of one issuer. A background task fetches the keys: at startup until a fetch succeeds, then hourly, and when a token
 * matches no key. Thread-safe; start and close it once.
 */
final class IssuerKeys implements AutoCloseable {
    private static final Duration EVERY = Duration.ofHours(1);
    private static final Duration RETRY = Duration.ofSeconds(10);
    /** Limits the fetches that tokens with unknown key IDs can cause. */
    private static final Duration LEAST_PAUSE = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_WAITING = 100;

    /** Fetches the keys. */
    interface Source {
        JsonWebKeys fetch() throws IOException, InterruptedException;
    }

    private final Source source;
    private final BackgroundTask task;
    /** Used only by the task, like {@link #dueNanos}. */
    private boolean isFailing;

    private long dueNanos = System.nanoTime();

    private @Nullable JsonWebKeys keys;
    private long begun;
    private long ended;
    private boolean isAsked;
    private int waiting;

    /** @param known the keys to use until the first fetch succeeds */
    IssuerKeys(String issuer, Optional<JsonWebKeys> known, Source source) {
        this.keys = known.orElse(null);

        this.source = source;
        this.task = BackgroundTask.named("token-issuer-keys")
                .subject(issuer)
                .every(LEAST_PAUSE)
                .backoff(LEAST_PAUSE, LEAST_PAUSE)
                .expecting(IOException.class)
                .build(this::fetchWhenDue);
    }

    void start() {
        task.start();
    }

    /** Returns the current keys without blocking; empty until a fetch has succeeded. */
    synchronized Optional<JsonWebKeys> known() {
        return Optional.ofNullable(keys);
    }

    /** Refetches the keys. Returns the previous ones after a timeout, or if too many callers are waiting. */
    synchronized Optional<JsonWebKeys> renewed() {
        if (waiting >= MAX_WAITING) {
            return known();
        }
        // the initial fetch counts even if it has already started
        long wanted = keys == null ? ended + 1 : begun + 1;
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        isAsked = isAsked || wanted > begun;
        notifyAll();
        waiting++;
        try {
            for (long left = TIMEOUT.toMillis(); ended < wanted && left > 0; left = millisUntil(deadline)) {
                wait(left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            waiting--;
        }
        return known();
    }

    private static long millisUntil(long nanoTime) {
        return Duration.ofNanos(nanoTime - System.nanoTime()).toMillis();
    }

    private void fetchWhenDue() throws IOException, InterruptedException {
        if (!isFailing && known().isPresent()) {
            task.progressed(); // an hour of waiting must not prolong an earlier failure
        }
        long number = task.idle(this::awaitDue);
        JsonWebKeys fetched = null;
        try {
            fetched = source.fetch();
        } catch (RuntimeException e) { // the documents of an issuer must not make this server unhealthy
            throw new IOException(e.toString(), e);
        } finally {
            isFailing = fetched == null;
            dueNanos = System.nanoTime() + (isFailing ? RETRY : EVERY).toNanos();
            end(number, fetched);
        }
    }

    /** Waits until a fetch is due or requested, and returns its number. A request also ends the wait after a failure. */
    private synchronized long awaitDue() throws InterruptedException {
        for (long left = millisUntil(dueNanos); !isAsked && left > 0; left = millisUntil(dueNanos)) {
            wait(left);
        }
        isAsked = false;
        return ++begun;
    }

    private synchronized void end(long number, @Nullable JsonWebKeys fetched) {
        keys = fetched == null ? keys : fetched;
        ended = number;
        notifyAll();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
