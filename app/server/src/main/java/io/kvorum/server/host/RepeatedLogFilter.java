package io.kvorum.server.host;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Suppresses the routine and the repeated log messages of a library. A library that retries an offline server four times a second would otherwise fill a
 * small disk. Thread-safe.
 */
final class RepeatedLogFilter extends TurboFilter {
    private static final Duration WHILE = Duration.ofMinutes(1);
    /** Libraries have a few hundred distinct messages. Beyond this limit, messages are not filtered. */
    private static final int MOST = 2000;

    private final String prefix;
    private final List<String> routine;
    private final LongSupplier nanoTime;
    private final Map<String, Long> lastLogged = new ConcurrentHashMap<>();

    /**
     * @param prefix the name prefix of the loggers to filter
     * @param routine the beginnings of the message formats that are never logged
     */
    RepeatedLogFilter(String prefix, List<String> routine, LongSupplier nanoTime) {
        this.prefix = prefix;
        this.routine = List.copyOf(routine);
        this.nanoTime = nanoTime;
    }

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String format,
            Object @Nullable [] params,
            @Nullable Throwable thrown) {
        if (format == null
                || !logger.getName().startsWith(prefix)
                || !level.isGreaterOrEqual(logger.getEffectiveLevel())) {
            return FilterReply.NEUTRAL;
        }
        if (routine.stream().anyMatch(format::startsWith)) {
            return FilterReply.DENY;
        }
        long now = nanoTime.getAsLong();
        Long due = lastLogged.size() < MOST ? lastLogged.putIfAbsent(format, now) : lastLogged.get(format);
        if (due == null) {
            return FilterReply.NEUTRAL;
        }
        boolean isDue = now - due > WHILE.toNanos() && lastLogged.replace(format, due, now);
        return isDue ? FilterReply.NEUTRAL : FilterReply.DENY;
    }
}
