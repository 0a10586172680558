package io.kvorum.model.task;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds carrier threads while no virtual thread can run. Used by one platform thread.
 *
 * <p>In Java 25, a virtual thread keeps its carrier while it loads a class. If all carriers wait for the lock of a JAR file, and an
 * unmounted virtual thread holds that lock, the process deadlocks. Until it has ended the deadlock, this class must therefore not log or
 * load any class from a JAR file.
 */
final class CarrierWatchdog {
    static final Duration INTERVAL = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(CarrierWatchdog.class);
    /** The JDK's limit. */
    private static final int MAX_CARRIERS = 256;

    private static final int ATTEMPTS = 8;
    private static final int BUSY_CARRIERS_PER_CPU = 2;
    private static final int MAX_WAKE_UP_TASKS = 20_000;
    private static final Runnable NOTHING = () -> {};

    private final Duration patience;
    private @Nullable ForkJoinPool enlarged;
    private int normalParallelism;

    /** @param patience how long a new virtual thread may wait for a carrier */
    CarrierWatchdog(Duration patience) {
        this.patience = patience;
    }

    void check() throws InterruptedException {
        Thread probe = Threads.start("carrier-probe", NOTHING);
        if (probe.join(patience)) {
            removeCarriers();
            return;
        }
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            // More threads would only slow down an overloaded host. The task's deadline reports an endless wait.
            while (runnableCarriers()
                    >= BUSY_CARRIERS_PER_CPU * Runtime.getRuntime().availableProcessors()) {
                if (probe.join(patience)) {
                    return;
                }
            }
            addCarriers();
            if (probe.join(patience.dividedBy(4))) {
                LOG.atWarn().log("no virtual thread could run; added carrier threads");
                return;
            }
        }
        throw new IllegalStateException(
                "no virtual thread can run, even with more carrier threads; restart the service");
    }

    /** Asks the kernel, because Java reports every carrier with a mounted thread as waiting. Returns 0 without /proc. */
    private static int runnableCarriers() {
        int count = 0;
        for (File thread : Objects.requireNonNullElse(new File("/proc/self/task").listFiles(), new File[0])) {
            try {
                String status = Files.readString(thread.toPath().resolve("stat"), StandardCharsets.ISO_8859_1);
                count += status.contains(" (ForkJoinPool-") && status.contains(") R ") ? 1 : 0;
            } catch (IOException _) {
                // The thread has ended.
            }
        }
        return count;
    }

    private void addCarriers() {
        ForkJoinPool scheduler = scheduler();
        if (scheduler == null || scheduler.getPoolSize() >= MAX_CARRIERS) {
            return;
        }
        if (enlarged == null) {
            enlarged = scheduler;
            normalParallelism = scheduler.getParallelism();
        }
        int carriers = scheduler.getPoolSize();
        scheduler.setParallelism(Math.min(MAX_CARRIERS, 2 * Math.max(carriers, scheduler.getParallelism())));
        // The pool starts a thread only when a task arrives in a queue that is empty or full.
        for (int i = 0; i < MAX_WAKE_UP_TASKS && scheduler.getPoolSize() == carriers; i++) {
            Threads.start("carrier-probe", NOTHING);
        }
    }

    /** Keeps a replacement for each carrier that is still occupied. */
    private void removeCarriers() {
        if (enlarged != null) {
            int occupied = enlarged.getActiveThreadCount();
            enlarged.setParallelism(Math.min(enlarged.getParallelism(), normalParallelism + occupied));
            if (occupied == 0) {
                enlarged = null;
            }
        }
    }

    /** The scheduler's MXBean cannot be used, because finding it searches the JAR files. */
    private static @Nullable ForkJoinPool scheduler() {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread instanceof ForkJoinWorkerThread worker
                    && worker.getClass().getName().equals("jdk.internal.misc.CarrierThread")) {
                return worker.getPool();
            }
        }
        return null;
    }
}
