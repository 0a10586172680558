package io.kvorum.testkit.run;

import io.kvorum.testkit.process.ClusterRuntime;
import io.kvorum.testkit.process.Session;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Starts clusters, and holds those that classes share. Thread-safe. */
final class ClusterPool {
    private record Spare(ClusterSettings settings, CompletableFuture<Session> cluster) {
        void discard() {
            cluster.thenAccept(session -> session.call("close"));
        }
    }

    private final ClusterRuntime runtime;
    private final Map<ClusterSettings, Session> shared = new LinkedHashMap<>();
    private final AtomicReference<@Nullable Spare> spare = new AtomicReference<>();
    private final AtomicBoolean hasStartedEarly = new AtomicBoolean();

    ClusterPool(ClusterRuntime runtime) {
        this.runtime = runtime;
    }

    /** Starts a cluster in the background, for the first class that needs one with these nodes and this snapshot. Only the first call has an effect. */
    void startEarly(ClusterSettings settings) {
        if (!hasStartedEarly.getAndSet(true)) {
            var early = new Spare(settings, new CompletableFuture<>());
            spare.set(early);
            early.cluster().completeAsync(() -> settings.startWithoutManifests(runtime), work -> {
                var thread = new Thread(work, "kvorum-start");
                thread.setDaemon(true);
                thread.start();
            });
        }
    }

    synchronized Session shared(ClusterSettings settings, Class<?> testClass) {
        Session running = shared.get(settings);
        if (running == null) {
            running = start(settings, testClass);
            shared.put(settings, running);
        } else {
            settings.sendManifests(running, "restore", testClass);
        }
        return running;
    }

    Session start(ClusterSettings settings, Class<?> testClass) {
        Session cluster = takeSpare(settings).orElseGet(() -> settings.startWithoutManifests(runtime));
        try {
            settings.sendManifests(cluster, "apply", testClass);
            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.call("close");
            throw e;
        }
    }

    /** The start has its own deadline. If it has failed, the caller repeats it and reports the failure. */
    private Optional<Session> takeSpare(ClusterSettings settings) {
        Spare early = spare.get();
        boolean fits = early != null
                && early.settings().nodes() == settings.nodes()
                && early.settings().snapshot().equals(settings.snapshot());
        return early != null && fits && spare.compareAndSet(early, null)
                ? early.cluster()
                        .thenApply(Optional::of)
                        .exceptionally(failure -> Optional.empty())
                        .join()
                : Optional.empty();
    }

    synchronized void closeAll() {
        Optional.ofNullable(spare.getAndSet(null)).ifPresent(Spare::discard);
        // The response is an error only if the process has exited, which the tests have reported.
        shared.values().forEach(cluster -> runtime.call(List.of("close", cluster.token())));
        shared.clear();
    }
}
