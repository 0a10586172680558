package io.kvorum.apiserver.fairness;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.authn.Authenticated;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.cluster.ClusterObjects;
import io.kvorum.apiserver.fairness.WaitingRequests.Ticket;
import io.kvorum.apiserver.http.LongRunning;
import io.kvorum.apiserver.http.ObservedExchange;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.metrics.MetricFamilies;
import io.kvorum.http.ClientRequest;
import io.kvorum.model.LazyTimer;
import io.kvorum.model.share.ClientKey;
import io.kvorum.model.share.LimitLog;
import io.kvorum.registry.Registry;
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
    private final Duration watchSeatTime;
    private final LazyTimer timer = new LazyTimer();
    private final LimitLog limitLog = new LimitLog("seats of API Priority and Fairness");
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
            MetricFamilies metrics) {
        this.seats = new Seats(places);
        this.timeout = requestTimeout.dividedBy(4);
        this.watchSeatTime = requestTimeout.dividedBy(6);
        this.cost = new RequestCost(registry);
        this.upkeep = new FlowControlReconciler(registry, clock);
        this.feed = new FlowConfigurationWatcher(objects, seats, upkeep::wake);
        this.metrics = new FlowMetrics(metrics, seats, feed::current);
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
     * events are sent, but only for a limited time; other long-running requests need none.
     *
     * @throws ApiException 429 if no seat is available, or the client has too many open requests
     */
    public Place enter(Authenticated authenticated, ObservedExchange exchange) {
        RequestInfo request = authenticated.request();
        boolean isWatch = request.verb().equals("watch");
        boolean isProxied = LongRunning.is(request) && !isWatch;
        if (LongRunning.is(request)) {
            exchange.clientRequest().ifPresent(ClientRequest::markLongRunning);
        }
        ClientKey client = exchange.clientKey(authenticated.caller().user());
        if (!authenticated.caller().equals(Caller.ANONYMOUS)) {
            exchange.clientRequest().ifPresent(open -> assign(open, client, isProxied));
        }
        if (isProxied) {
            return () -> {};
        }
        FlowConfiguration.Match match = feed.current().match(request, authenticated.caller());
        tell(exchange, match);
        Place place = match.level().isExempt()
                ? began(request, metrics.of(match), 1, () -> {})
                : seated(authenticated, client, match, exchange);
        return isWatch ? untilInitialized(place, exchange) : place;
    }

    private static void assign(ClientRequest request, ClientKey client, boolean isProxied) {
        if (!request.authenticated(client) || (isProxied && !request.reserveForProxy())) {
            throw ApiException.tooManyRequests("Too many open requests, please try again later.", 1);
        }
        if (isProxied) {
            request.allowPauses();
        }
    }

    /** At the deadline, the watch continues without seats, because its client may be on a slow link. */
    private Place untilInitialized(Place seated, ObservedExchange exchange) {
        LazyTimer.Timeout deadline = timer.schedule(watchSeatTime.toNanos(), seated::close);
        Place place = () -> {
            deadline.cancel();
            seated.close();
        };
        exchange.whenFlushed(place::close);
        return place;
    }

    /**
     * Tells the client which FlowSchema and priority level matched. Sends their UIDs, not their names, because the client may not be
     * allowed to read these objects.
     */
    private static void tell(ObservedExchange exchange, FlowConfiguration.Match match) {
        if (!match.schema().uid().isEmpty()) {
            exchange.responseHeaders()
                    .set("X-Kubernetes-PF-FlowSchema-UID", match.schema().uid())
                    .set("X-Kubernetes-PF-PriorityLevel-UID", match.level().uid());
        }
    }

    private Place seated(
            Authenticated authenticated, ClientKey client, FlowConfiguration.Match match, ObservedExchange exchange) {
        RequestInfo request = authenticated.request();
        LevelSettings level = match.level();
        int nominal = seats.figure(level.name(), PriorityLevel::nominal);
        Ticket ticket = new Ticket(
                client,
                match.schema().flow(request, authenticated.caller()),
                cost.seats(request, exchange.query(), nominal));
        FlowMetrics.Flow flow = metrics.of(match);
        long start = System.nanoTime();
        Place place = null;
        flow.enqueued();
        try {
            Seats.Outcome outcome = seats.take(level, ticket, timeout);
            if (outcome != Seats.Outcome.SEATED) {
                limitLog.reachedBy(client);
            }
            place = switch (outcome) {
                case SEATED -> began(request, flow, ticket.seats(), () -> seats.release(level, ticket));
                case FULL -> throw rejected(level, flow, level.maxWaiting() == 0 ? "concurrency-limit" : "queue-full");
                case TIMED_OUT -> throw rejected(level, flow, "time-out");
            };
            return place;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw rejected(level, flow, "cancelled");
        } finally {
            long waited = System.nanoTime() - start;
            flow.dequeued(place != null, waited);
            authenticated.notes().addWait(waited);
        }
    }

    private ApiException rejected(LevelSettings level, FlowMetrics.Flow flow, String reason) {
        flow.rejected(reason);
        return ApiException.tooManyRequests("Too many requests, please try again later.", seats.reject(level));
    }

    private static Place began(RequestInfo request, FlowMetrics.Flow flow, int taken, Runnable release) {
        flow.began(request, taken);
        AtomicBoolean isHeld = new AtomicBoolean(true);
        return () -> {
            if (isHeld.getAndSet(false)) {
                flow.ended(request, taken);
                release.run();
            }
        };
    }
}
