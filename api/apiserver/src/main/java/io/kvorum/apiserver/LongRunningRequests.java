package io.kvorum.apiserver;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks running requests, such as watches, logs and exec, so that shutdown can cancel them. Thread-safe. */
final class LongRunningRequests {
    /** The handler of a long-running request. */
    @FunctionalInterface
    interface Work {
        void run() throws IOException;
    }

    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private volatile boolean isEnding;

    void during(Work work) throws IOException {
        threads.add(Thread.currentThread());
        if (isEnding) {
            Thread.currentThread().interrupt();
        }
        try {
            work.run();
        } finally {
            threads.remove(Thread.currentThread());
        }
    }

    /** Also cancels the requests that begin later. */
    void interruptAll() {
        isEnding = true;
        threads.forEach(Thread::interrupt);
    }
}
