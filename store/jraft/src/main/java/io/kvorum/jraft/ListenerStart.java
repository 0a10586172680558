package io.kvorum.jraft;

import io.kvorum.jraft.storage.LogUnusable;
import io.kvorum.jraft.wire.PeerServer;
import io.kvorum.model.task.Threads;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Starts the listener for other members on its own thread. Thread-safe. */
final class ListenerStart {
    private final FutureTask<Void> task;

    private ListenerStart(FutureTask<Void> task) {
        this.task = task;
    }

    static ListenerStart of(PeerServer server, InetSocketAddress address) {
        var task = new FutureTask<Void>(() -> listen(server, address), null);
        Threads.startPlatform("peer-listen", task);
        return new ListenerStart(task);
    }

    void await() {
        try {
            task.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LogUnusable("interrupted while starting the Raft log", e);
        }
    }

    private static void listen(PeerServer server, InetSocketAddress address) {
        try {
            server.init(null);
        } catch (UncheckedIOException e) {
            throw new LogUnusable(
                    "could not listen for other members on %s: %s"
                            .formatted(
                                    address,
                                    e.getCause() == null ? e : e.getCause().getMessage()),
                    e);
        }
    }
}
