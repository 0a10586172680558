package io.kvorum.model.task;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.slf4j.Logger;
import org.slf4j.spi.LoggingEventBuilder;
import org.slf4j.spi.NOPLoggingEventBuilder;

/** Logs once when an operation begins to fail for an object, and once when it succeeds again. Thread-safe. */
public final class FailureLog {
    /** Beyond this limit the oldest failure is forgotten, because an object may be deleted while it fails. */
    private static final int MAX_FAILING = 10_000;

    private final Logger logger;
    private final SequencedSet<Object> failing = new LinkedHashSet<>();

    public FailureLog(Logger logger) {
        this.logger = logger;
    }

    /** Returns a warning for the object's first failure, and a debug entry for the following ones. */
    public synchronized LoggingEventBuilder failed(Object key) {
        boolean isFirst = failing.add(key);
        if (failing.size() > MAX_FAILING) {
            failing.removeFirst();
        }
        return isFirst ? logger.atWarn() : logger.atDebug();
    }

    /** Returns an entry that is logged only if the object was failing. */
    public synchronized LoggingEventBuilder succeeded(Object key) {
        return failing.remove(key) ? logger.atInfo() : NOPLoggingEventBuilder.singleton();
    }
}
