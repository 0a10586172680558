package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.protobuf.ProtobufCodec;
import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.memory.RequestCosts;
import io.kvorum.apiserver.memory.RequestMemory;
import io.kvorum.apiserver.stale.WatchGuard;
import io.kvorum.http.Exchange;
import io.kvorum.http.websocket.WebSocket;
import io.kvorum.model.MappedList;
import io.kvorum.registry.Registry;
import io.kvorum.registry.cache.ObjectWatch;
import io.kvorum.registry.cache.StoredObject;
import io.kvorum.registry.cache.WatchEvent;
import io.kvorum.registry.request.WatchOptions;
import io.kvorum.registry.storage.ObjectFormat;
import io.kvorum.registry.storage.ObjectReader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Streams watch events, with one flush per batch. Blocks the calling thread until the watch ends. Thread-safe. */
public final class WatchResponder {

    private static final Duration SHORTEST = Duration.ofMinutes(30);

    private final Registry registry;
    private final WatchMetrics metrics;
    private final RandomGenerator chance;

    public WatchResponder(Registry registry, WatchMetrics metrics, RandomGenerator chance) {
        this.metrics = metrics;
        this.registry = registry;
        this.chance = chance;
    }

    /**
     * Options of a watch.
     *
     * @param length empty for a random 30 to 60 minutes, so that watchers do not all reconnect at once
     * @param wantsEndOfInitial whether a bookmark marks the end of the initial events
     * @param memory is held only while a large event is written
     */
    public record Terms(
            Optional<Duration> length,
            boolean wantsBookmarks,
            boolean wantsEndOfInitial,
            RequestMemory.Reservation memory,
            WatchGuard guard) {}

    public void respond(Exchange exchange, ResourceType type, WatchOptions options, EventEncoding encoding, Terms terms)
            throws IOException {
        Duration length =
                terms.length().orElseGet(() -> SHORTEST.plusMillis((long) (chance.nextDouble() * SHORTEST.toMillis())));
        long deadline = System.nanoTime() + length.toNanos();
        ObjectFormat format = registry.format(type);
        boolean isConverted = format.isConvertedElsewhere() && !encoding.isOfMetadata();
        EventWriter writer = writer(format, encoding);
        ObjectFormat converter = isConverted ? format : null;
        LongAdder sent = metrics.eventsOf(type);
        if (!registry.awaitVersion(options.resourceVersion(), Duration.ZERO)) {
            try (EventStream out = open(exchange, writer)) {
                out.flush();
                awaitWatch(
                        options,
                        deadline,
                        out,
                        () -> new Stream(start(type, options, terms), terms, converter, out, sent));
            }
            return;
        }
        ObjectWatch watch;
        try {
            watch = start(type, options, terms);
        } catch (ApiException e) {
            if (e.status().code() != 410) {
                throw e;
            }
            try (EventStream out = open(exchange, writer)) {
                fail(out, e);
            }
            return;
        }
        try (EventStream out = open(exchange, writer)) {
            new Stream(watch, terms, converter, out, sent).run(deadline);
        }
    }

    private ObjectWatch start(ResourceType type, WatchOptions options, Terms terms) {
        ObjectWatch watch = registry.watch(type, options);
        terms.guard().checkComplete(ObjectReader.paths(type, watch.unreadable()));
        return watch;
    }

    /** Responds to a watch to which {@link TraefikEndpoints} applies. */
    public void respondToTraefik(
            Exchange exchange, ResourceType type, WatchOptions options, EventEncoding encoding, Terms terms)
            throws IOException {
        long deadline = System.nanoTime() + terms.length().orElse(SHORTEST).toNanos();
        try (EventStream out = open(exchange, writer(registry.format(type), encoding))) {
            try {
                new TraefikEndpoints(registry).stream(type, options, terms.wantsEndOfInitial(), deadline, out);
            } catch (ApiException e) {
                fail(out, e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Waits for the watch to start. A watch from a future resourceVersion stays open without events until this server reaches that
     * version. If such a watch requests initial events, it times out, as a list does.
     */
    private void awaitWatch(WatchOptions options, long deadline, EventStream out, Supplier<Stream> stream)
            throws IOException {
        try {
            if (options.initialEvents() == WatchOptions.InitialEvents.ALWAYS
                    || registry.awaitVersion(
                            options.resourceVersion(), Duration.ofNanos(deadline - System.nanoTime()))) {
                stream.get().run(deadline);
            }
        } catch (ApiException e) {
            fail(out, e);
        }
    }

    /**
     * Ends the watch after a failure. A server that stops or is overloaded sends no error event, so that the client resumes from its
     * last resourceVersion.
     */
    private static void fail(EventStream out, ApiException failure) throws IOException {
        if (failure.status().code() != 503 && failure.status().code() != 429) {
            out.error(failure.status());
            out.flush();
        }
    }

    private EventWriter writer(ObjectFormat format, EventEncoding encoding) {
        return switch (encoding.wire()) {
            case JSON, YAML -> new JsonEvents(format, encoding);
            case PROTOBUF -> new ProtobufEvents(registry, format, encoding, ProtobufCodec.builtIn());
        };
    }

    private static EventStream open(Exchange exchange, EventWriter writer) throws IOException {
        return WebSocket.isAskedFor(exchange.requestHeaders())
                ? WebSocketEvents.open(exchange, writer)
                : new ResponseEvents(exchange, writer);
    }

    /** One watcher's stream. */
    private static final class Stream {
        private final ObjectWatch watch;
        private final Terms terms;
        private final @Nullable ObjectFormat converter;
        private final EventStream out;
        private final LongAdder sent;

        /** @param converter null if no conversion webhook is needed */
        Stream(ObjectWatch watch, Terms terms, @Nullable ObjectFormat converter, EventStream out, LongAdder sent) {
            this.converter = converter;
            this.watch = watch;
            this.terms = terms;
            this.out = out;
            this.sent = sent;
        }

        void run(long deadline) throws IOException {
            try {
                writeAll(watch.initialEvents());
                if (terms.wantsEndOfInitial()) {
                    out.bookmark(watch.delivered(), true);
                }
                out.flush();
                follow(deadline);
            } catch (ApiException e) {
                fail(out, e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        private void follow(long deadline) throws IOException, InterruptedException {
            var timer = new WatchTimer(System.nanoTime(), deadline, terms.wantsBookmarks());
            while (true) {
                long now = System.nanoTime();
                Optional<ApiException> rejection = terms.guard().rejection();
                if (rejection.isPresent()) {
                    out.error(rejection.get().status());
                    out.flush();
                    return;
                }
                if (timer.takeBookmark(now) && terms.guard().allowsBookmark()) {
                    out.bookmark(watch.delivered(), false);
                    out.flush();
                }
                if (timer.isOver(now)) {
                    return;
                }
                List<WatchEvent> events = watch.next(terms.guard().limit(timer.idleTime(now)));
                writeAll(events);
                if (!events.isEmpty()) {
                    out.flush();
                }
            }
        }

        /**
         * Writes the events. Each event is read and converted before its first byte is written, so that a failure can still be reported
         * as an error event.
         */
        private void writeAll(List<WatchEvent> events) throws IOException {
            if (events.isEmpty()) {
                return;
            }
            List<StoredObject> converted =
                    converter == null ? null : converter.converted(MappedList.of(events, WatchEvent::object));
            for (int i = 0; i < events.size(); i++) {
                WatchEvent event = events.get(i);
                try (RequestMemory.Reservation reserved = terms.memory()) {
                    reserved.await(RequestCosts.ofResponse(event.length()));
                    out.event(event.showing(converted == null ? event.object() : converted.get(i)));
                }
            }
            sent.add(events.size());
        }
    }
}
