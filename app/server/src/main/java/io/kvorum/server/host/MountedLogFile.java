package io.kvorum.server.host;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import io.kvorum.model.OperatorError;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Logs to a file while its disk is mounted, and otherwise to a fallback. Thread-safe, because Logback serializes the events. */
final class MountedLogFile extends AppenderBase<ILoggingEvent> {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private final Path directory;
    private final BooleanSupplier isMounted;
    private final Supplier<Appender<ILoggingEvent>> opener;
    private final @Nullable Appender<ILoggingEvent> fallback;
    private final LongSupplier nanoTime;
    private @Nullable Appender<ILoggingEvent> file;
    private long checkedNanos;

    /** @throws OperatorError if the disk is mounted, but the file cannot be written */
    MountedLogFile(
            Path directory,
            BooleanSupplier isMounted,
            Supplier<Appender<ILoggingEvent>> opener,
            @Nullable Appender<ILoggingEvent> fallback,
            LongSupplier nanoTime) {
        this.directory = directory;
        this.isMounted = isMounted;
        this.opener = opener;
        this.fallback = fallback;
        this.nanoTime = nanoTime;
        followDisk();
    }

    Path directory() {
        return directory;
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (nanoTime.getAsLong() - checkedNanos >= CHECK_INTERVAL.toNanos()) {
            try {
                followDisk();
            } catch (OperatorError _) {
                // The disk has returned, but is not writable. The fallback remains until the next check.
            }
        }
        Appender<ILoggingEvent> target = file == null ? fallback : file;
        if (target != null) {
            target.doAppend(event);
        }
    }

    private void followDisk() {
        checkedNanos = nanoTime.getAsLong();
        if (!isMounted.getAsBoolean()) {
            closeFile();
        } else if (file == null) {
            file = opener.get();
        }
    }

    private void closeFile() {
        if (file != null) {
            file.stop();
            file = null;
        }
    }

    @Override
    public synchronized void stop() {
        super.stop();
        closeFile();
    }
}
