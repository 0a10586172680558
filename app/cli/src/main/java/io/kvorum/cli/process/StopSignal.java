package io.kvorum.cli.process;

import io.kvorum.model.task.Threads;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exposes SIGTERM, SIGINT and restart requests as a latch. Delays the exit of the process until it is closed, so that components can stop
 * in order.
 */
public final class StopSignal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StopSignal.class);

    private final CountDownLatch stopped = new CountDownLatch(1);
    /** The thread that starts the components, during startup. Guarded by this. */
    private @Nullable Thread starting;

    /** Replaced for each restart, under this object's lock. */
    private volatile CountDownLatch asked = new CountDownLatch(1);

    private volatile boolean isExiting;

    public StopSignal() {
        // The signal runs this hook, and the process exits when it returns.
        Runtime.getRuntime().addShutdownHook(Threads.platform("stop").newThread(() -> {
            ask();
            try {
                stopped.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    void ask() {
        isExiting = true;
        askRestart();
    }

    /** Stops the node like a signal, but {@link #resume} then succeeds. */
    synchronized void askRestart() {
        asked.countDown();
        if (starting != null) {
            starting.interrupt();
        }
    }

    /** Prepares the next start after a restart request. Returns false after a signal. */
    synchronized boolean resume() {
        if (!isExiting) {
            asked = new CountDownLatch(1);
        }
        return !isExiting;
    }

    boolean isExiting() {
        return isExiting;
    }

    /** Returns a latch that opens when the node must stop. */
    public CountDownLatch asked() {
        return asked;
    }

    /**
     * Runs a startup that may wait minutes for other hosts. A stop signal interrupts it.
     *
     * @param start must leave nothing running if it fails
     * @return empty if the startup was interrupted
     */
    public <T> Optional<T> start(Supplier<T> start) {
        begin();
        try {
            return Optional.of(start.get());
        } catch (RuntimeException e) {
            if (asked.getCount() > 0) {
                throw e;
            }
            // A failure caused by the interrupt is not an error.
            LOG.atDebug().setCause(e).log("startup was interrupted");
            if (isExiting) {
                LOG.atInfo().log("received a stop signal during startup");
            }
            return Optional.empty();
        } finally {
            end();
        }
    }

    private synchronized void begin() {
        starting = Thread.currentThread();
        if (asked.getCount() == 0) {
            starting.interrupt();
        }
    }

    /** Prevents a late interrupt from disturbing the orderly shutdown. */
    private synchronized void end() {
        starting = null;
        boolean ignored = Thread.interrupted();
    }

    @Override
    public void close() {
        stopped.countDown();
    }
}
