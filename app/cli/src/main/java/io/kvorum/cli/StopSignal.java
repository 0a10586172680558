package io.kvorum.cli;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** SIGTERM and SIGINT as a latch; the process ends when this is closed, so that parts can be stopped in order before. */
final class StopSignal implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StopSignal.class);

    private final CountDownLatch asked = new CountDownLatch(1);
    private final CountDownLatch stopped = new CountDownLatch(1);
    /** Who starts the parts, as long as that takes. Guarded by this. */
    private @Nullable Thread starting;

    StopSignal() {
        // the signal runs this hook; the process ends when it returns
        Runtime.getRuntime().addShutdownHook(Thread.ofPlatform().name("stop").unstarted(() -> {
            ask();
            try {
                stopped.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }));
    }

    synchronized void ask() {
        asked.countDown();
        if (starting != null) {
            starting.interrupt();
        }
    }

    /** Opens when somebody asks the process to end. */
    CountDownLatch asked() {
        return asked;
    }

    /**
     * Starts something that may wait for other machines for minutes; who asks the process to end interrupts it.
     *
     * @param start leaves nothing running when it fails
     * @return empty when it was ended before it was done
     */
    <T> Optional<T> start(Supplier<T> start) {
        begin();
        try {
            return Optional.of(start.get());
        } catch (RuntimeException e) {
            if (asked.getCount() > 0) {
                throw e;
            }
            // what an interrupt makes fail sounds like a fault, and is none
            LOG.atDebug().setCause(e).log("startup was interrupted");
            LOG.atInfo().log("received a stop signal during startup");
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

    /** What was started is to be stopped in order, without an interrupt that comes late. */
    private synchronized void end() {
        starting = null;
        boolean ignored = Thread.interrupted();
    }

    @Override
    public void close() {
        stopped.countDown();
    }
}
