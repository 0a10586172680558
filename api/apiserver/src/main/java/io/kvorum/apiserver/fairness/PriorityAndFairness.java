package io.kvorum.apiserver.fairness;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.fairness.WaitingRequests.Ticket;
import io.kvorum.apiserver.http.LongRunning;
import io.kvorum.apiserver.http.ObservedExchange;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.registry.Registry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Dispatches, queues or rejects each request according to the FlowSchemas and PriorityLevelConfigurations, so that node leases and
 * leader election never wait behind lists. Thread-safe; start and close it once.
 */
public final class PriorityAndFairness implements AutoCloseable {
    private final Seats seats;
    private final Duration timeout;
    private final RequestCost cost;
    private final FlowControlReconciler upkeep;
    private final FlowConfigurationWatcher feed;
    private final FlowMetrics metrics;

    /** @param places the server's concurrency limit */
    public PriorityAndFairness(
            int places,
            Duration requestTimeout,
            ClusterObjects objects,
            Registry registry,
            InstantSource clock,
            PrometheusRegistry metrics) {
        this.seats = new Seats(places);
        this.timeout = requestTimeout.dividedBy(4);
        this.cost = new RequestCost(registry);
        this.upkeep = new FlowControlReconciler(registry, clock);
        this.feed = new FlowConfigurationWatcher(objects, seats, upkeep::wake);
        this.metrics =
                new FlowMetrics(metrics, seats, () -> feed.current().levels().values());
    }

    /** Starts watching the flow control objects and reconciling the default ones. */
    public void start() {
        feed.start();
        upkeep.start();
    }

    @Override
    public void close() {
        upkeep.close();
        feed.close();
    }

    /** The seats that a request holds while it runs. Closing is idempotent. */
    public interface Place extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Acquires seats for a request, waiting if necessary. Close the result after the response. A watch holds its seats until the initial
     * events are sent; other long-running requests need none.
     *
     * @throws ApiException 429 if no seat is available
     */
    public Place enter(RequestInfo request, Caller caller, ObservedExchange exchange) {
        boolean isWatch = request.verb().equals("watch");
        if (LongRunning.is(request) && !isWatch) {
            return () -> {};
        }
        FlowConfiguration.Match match = feed.current().match(request, caller);
        tell(exchange, match);
        Place place = match.level().isExempt()
                ? began(request, match, () -> {})
                : seated(request, match, match.schema().flow(request, caller), exchange);
        if (isWatch) {
            exchange.whenFlushed(place::close);
        }
        return place;
    }

    /** Sends UIDs, not names, because the client may not be allowed to read the objects. */
    private static void tell(ObservedExchange exchange, FlowConfiguration.Match match) {
        if (!match.schema().uid().isEmpty()) {
            exchange.responseHeaders()
                    .set("X-Kubernetes-PF-FlowSchema-UID", match.schema().uid())
                    .set("X-Kubernetes-PF-PriorityLevel-UID", match.level().uid());
        }
    }

    private Place seated(RequestInfo request, FlowConfiguration.Match match, String flow, ObservedExchange exchange) {
        LevelSettings level = match.level();
        int nominal = seats.figure(level.name(), PriorityLevel::nominal);
        Ticket ticket = new Ticket(flow, cost.seats(request, exchange.query(), nominal));
        metrics.waiting(match, 1);
        try {
            return switch (seats.take(level, ticket, timeout)) {
                case SEATED -> began(request, match, () -> seats.release(level, ticket));
                case FULL -> throw rejected(match, level.maxWaiting() == 0 ? "concurrency-limit" : "queue-full");
                case TIMED_OUT -> throw rejected(match, "time-out");
            };
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw rejected(match, "cancelled");
        } finally {
            metrics.waiting(match, -1);
        }
    }

    private ApiException rejected(FlowConfiguration.Match match, String reason) {
        metrics.rejected(match, reason);
        return ApiException.tooManyRequests("Too many requests, please try again later.", seats.reject(match.level()));
    }

    private Place began(RequestInfo request, FlowConfiguration.Match match, Runnable release) {
        metrics.began(request, match);
        AtomicBoolean isHeld = new AtomicBoolean(true);
        return () -> {
            if (isHeld.getAndSet(false)) {
                metrics.ended(request);
                release.run();
            }
        };
    }
}
