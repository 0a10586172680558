package io.kvorum.e2e.ha;

import io.kvorum.e2e.fixture.FreshRead;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

/** Opens new connections to a server continuously and checks that every accepted connection can read. Runs on its own thread. */
final class ConnectionProber implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration PAUSE = Duration.ofMillis(100);

    private final FreshRead read;
    private final Thread thread;
    private final AtomicInteger served = new AtomicInteger();
    private final AtomicInteger rejected = new AtomicInteger();
    private final List<String> letDown = Collections.synchronizedList(new ArrayList<>());
    private volatile boolean isOver;

    /** @param tls of an administrator */
    ConnectionProber(SSLContext tls, String address) {
        this.read = new FreshRead(tls, address, 6443);
        this.thread = Thread.ofPlatform().name("connection-prober").start(this::run);
    }

    private void run() {
        boolean wasLetDown = false;
        while (!isOver) {
            wasLetDown = knock(wasLetDown);
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /**
     * Only two consecutive failures count, because one connection may arrive just as the listener closes.
     *
     * @return true if this attempt failed
     */
    private boolean knock(boolean wasLetDown) {
        return switch (read.get("/api/v1/namespaces/default", TIMEOUT)) {
            case FreshRead.Outcome.Rejected rejection -> {
                rejected.incrementAndGet();
                yield false;
            }
            case FreshRead.Outcome.Answered answered -> {
                if (answered.isSuccess()) {
                    served.incrementAndGet();
                } else if (wasLetDown) {
                    letDown.add(LocalTime.now(ZoneId.systemDefault()) + " " + answered.firstLine());
                }
                yield !answered.isSuccess();
            }
        };
    }

    int served() {
        return served.get();
    }

    int rejected() {
        return rejected.get();
    }

    /** The accepted connections that could not read, directly after another such failure. */
    List<String> letDown() {
        return List.copyOf(letDown);
    }

    @Override
    public void close() {
        isOver = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
