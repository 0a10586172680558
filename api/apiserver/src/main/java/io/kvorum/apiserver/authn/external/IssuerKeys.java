package io.kvorum.apiserver.authn.external;

import io.kvorum.pki.token.JsonWebKeys;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The signing keys of one issuer. A separate thread fetches the keys: at startup until a fetch succeeds, then hourly, and when a token
 * matches no key. Thread-safe; start and close it once.
 */
final class IssuerKeys implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(IssuerKeys.class);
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

    private final String issuer;
    private final Source source;
    private final Thread thread;
    /** Used only by the fetching thread. */
    private boolean isFailing;

    private @Nullable JsonWebKeys keys;
    private long begun;
    private long ended;
    private boolean isAsked;
    private int waiting;

    /** @param known the keys to use until the first fetch succeeds */
    IssuerKeys(String issuer, Optional<JsonWebKeys> known, Source source) {
        this.keys = known.orElse(null);
        this.issuer = issuer;
        this.source = source;
        this.thread = Thread.ofVirtual().name("keys-of-" + issuer).unstarted(this::run);
    }

    void start() {
        thread.start();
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

    private void run() {
        try {
            while (true) {
                begin();
                boolean isAnswered = fetch();
                Thread.sleep(LEAST_PAUSE);
                rest(isAnswered ? EVERY : RETRY);
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void begin() {
        isAsked = false;
        begun++;
    }

    private boolean fetch() throws InterruptedException {
        JsonWebKeys fetched = null;
        try {
            fetched = source.fetch();
        } catch (IOException | RuntimeException e) {
            log.atLevel(isFailing ? Level.DEBUG : Level.WARN)
                    .addKeyValue("issuer", issuer)
                    .addKeyValue("reason", e.getMessage())
                    .log("failed to fetch the keys of a token issuer, retrying");
        }
        if (isFailing && fetched != null) {
            log.atInfo().addKeyValue("issuer", issuer).log("fetched the keys of a token issuer");
        }
        isFailing = fetched == null;
        synchronized (this) {
            keys = fetched == null ? keys : fetched;
            ended = begun;
            notifyAll();
        }
        return fetched != null;
    }

    private synchronized void rest(Duration most) throws InterruptedException {
        long deadline = System.nanoTime() + most.toNanos();
        for (long left = most.toMillis(); !isAsked && left > 0; left = millisUntil(deadline)) {
            wait(left);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
