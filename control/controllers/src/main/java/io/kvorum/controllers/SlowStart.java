package io.kvorum.controllers;

import io.kvorum.model.task.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Runs API requests concurrently in batches of 1, 2, 4 and so on. The store commits a batch together. If all requests would be rejected,
 * for example because a quota is exceeded, only a few are sent.
 */
final class SlowStart {
    /** More requests in flight add no throughput, and take CPU time from the watches that have to keep up with them. */
    private static final int LARGEST_BATCH = 16;

    private SlowStart() {}

    /** Throws the first failure once its batch has ended, and starts no further batch. Each request must have its own deadline. */
    static <T> void forEach(List<T> items, Consumer<T> request) {
        int size = 1;
        for (int from = 0; from < items.size(); from += size, size = Math.min(2 * size, LARGEST_BATCH)) {
            List<T> batch = items.subList(from, Math.min(from + size, items.size()));
            if (batch.size() == 1) {
                request.accept(batch.getFirst());
            } else {
                runConcurrently(batch, request);
            }
        }
    }

    private static <T> void runConcurrently(List<T> batch, Consumer<T> request) {
        List<Future<?>> results = new ArrayList<>();
        try (ExecutorService threads = Executors.newThreadPerTaskExecutor(Threads.virtual("slow-start"))) {
            batch.forEach(item -> results.add(threads.submit(() -> request.accept(item))));
        }
        for (Future<?> result : results) {
            if (result.state() == Future.State.FAILED) {
                Throwable failure = result.exceptionNow();
                throw failure instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(failure);
            }
        }
        if (Thread.currentThread().isInterrupted()) {
            throw new CancellationException("interrupted between two batches of requests");
        }
    }
}
