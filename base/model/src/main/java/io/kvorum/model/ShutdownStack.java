package io.kvorum.model;

import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The components that a process has started, which are closed in reverse order. Thread-safe. */
public final class ShutdownStack implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShutdownStack.class);

    private final Deque<Part> parts = new ArrayDeque<>();

    private record Part(String name, AutoCloseable closing) {}

    /** @param name the component's name in log messages */
    public synchronized <T extends AutoCloseable> T started(String name, T part) {
        parts.push(new Part(name, part));
        return part;
    }

    /** Closes all components, even if one of them fails. */
    @Override
    public void close() {
        for (Part part = next(); part != null; part = next()) {
            long from = System.nanoTime();
            try {
                part.closing().close();
                LOG.atDebug()
                        .addKeyValue("part", part.name())
                        .addKeyValue("millis", (System.nanoTime() - from) / 1_000_000)
                        .log("stopped");
            } catch (Exception e) {
                LOG.atWarn().addKeyValue("part", part.name()).setCause(e).log("failed to stop a component");
            }
        }
    }

    private synchronized @Nullable Part next() {
        return parts.poll();
    }
}
