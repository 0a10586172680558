package io.kvorum.apiserver;

import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Tracks the running watch, log and exec requests, so that shutdown can cancel them. Thread-safe. */
final class LongRunningRequests {
    /** The handler of a long-running request. */
    @FunctionalInterface
    interface Work {
        void run() throws IOException;
    }

    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    void during(Work work) throws IOException {
        threads.add(Thread.currentThread());
        try {
            work.run();
        } finally {
            threads.remove(Thread.currentThread());
        }
    }

    void interruptAll() {
        threads.forEach(Thread::interrupt);
    }
}
