package io.kvorum.apiserver;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apiserver.audit.Audit;
import io.kvorum.apiserver.audit.RecordedRequest;
import io.kvorum.apiserver.authn.Authenticated;
import io.kvorum.apiserver.authn.Authenticator;
import io.kvorum.apiserver.authz.Authorized;
import io.kvorum.apiserver.authz.Authorizer;
import io.kvorum.apiserver.discovery.NonResourceHandler;
import io.kvorum.apiserver.fairness.PriorityAndFairness;
import io.kvorum.apiserver.handle.ResourceHandler;
import io.kvorum.apiserver.http.LongRunning;
import io.kvorum.apiserver.http.ObservedExchange;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.http.RequestParser;
import io.kvorum.apiserver.http.RequestTimeout;
import io.kvorum.apiserver.http.StatusResponse;
import io.kvorum.apiserver.proxy.Connections;
import io.kvorum.apiserver.requestmetrics.AccessMetrics;
import io.kvorum.apiserver.requestmetrics.RequestMeasurement;
import io.kvorum.apiserver.requestmetrics.RequestMetrics;
import io.kvorum.apiserver.routing.Route;
import io.kvorum.apiserver.routing.RoutingTable;
import io.kvorum.apiserver.stale.StaleReads;
import io.kvorum.http.BodyTooLarge;
import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a request through all stages and turns failures into responses. Thread-safe. */
final class RequestPipeline implements Endpoint {
    private static final Logger log = LoggerFactory.getLogger(RequestPipeline.class);
    private static final int MAX_ID_CHARS = 64;

    /** The stages, in the order in which a request passes them. */
    record Stages(
            RequestMetrics metrics,
            AccessMetrics accessMetrics,
            Audit audit,
            Authenticator authenticator,
            PriorityAndFairness fairness,
            RequestTimeout timeLimit,
            RoutingTable routes,
            Authorizer authorizer,
            StaleReads staleReads,
            NonResourceHandler pages,
            Connections connections,
            ResourceHandler resources) {}

    private final Stages stages;
    private final LongRunningRequests longRequests;
    private final LongRunningRequests remoteWatches;

    /** Audit IDs need to be unique but not secret, so they come from a generator that is cheaper than the injected one. */
    private final RandomGenerator ids;

    private final long idMask;

    RequestPipeline(
            Stages stages,
            LongRunningRequests longRequests,
            LongRunningRequests remoteWatches,
            RandomGenerator chance) {
        this.stages = stages;
        this.longRequests = longRequests;
        this.remoteWatches = remoteWatches;
        this.ids = new Random(chance.nextLong());
        this.idMask = chance.nextLong();
    }

    @Override
    public void handle(Exchange raw) throws IOException {
        ObservedExchange exchange = new ObservedExchange(raw);
        exchange.responseHeaders().set(RequestInfo.ID_HEADER, auditId(exchange));
        RequestInfo request = null;
        try {
            request = RequestParser.parse(exchange);
            RequestTimeout.checkParameter(request, exchange);
        } catch (ApiException malformed) {
            rejectMalformed(
                    request == null ? RequestParser.nonResource(raw.method(), raw.path()) : request,
                    exchange,
                    malformed);
            return;
        }
        RequestMeasurement measurement = stages.metrics().begin(request, exchange);
        try (RecordedRequest recorded = stages.audit().begin(request, exchange)) {
            answer(request, exchange, recorded, measurement);
        } finally {
            long nanos = measurement.end();
            if (log.isDebugEnabled()) {
                log.atDebug()
                        .addKeyValue("verb", request.verb())
                        .addKeyValue("path", request.path())
                        .addKeyValue("code", exchange.status())
                        .addKeyValue("took", Duration.ofNanos(nanos))
                        .addKeyValue("from", exchange.remoteAddress())
                        .log("request completed");
            }
        }
    }

    /** Rejects a request whatever its credentials are. They are checked only for the audit event. */
    private void rejectMalformed(RequestInfo request, ObservedExchange exchange, ApiException malformed)
            throws IOException {
        try (RecordedRequest recorded = stages.audit().begin(request, exchange)) {
            try {
                if (stages.audit().isEnabled()) {
                    identify(request, exchange, recorded);
                }
            } catch (ApiException e) {
                log.atDebug()
                        .addKeyValue("reason", e.getMessage())
                        .log("failed to identify the user of a malformed request");
            }
            StatusResponse.send(exchange, malformed.status());
        }
    }

    private void answer(
            RequestInfo request, ObservedExchange exchange, RecordedRequest recorded, RequestMeasurement measurement)
            throws IOException {
        RequestTimeout.Running clock = stages.timeLimit().start(request, exchange);
        exchange.whenUpgraded(clock::close);
        try {
            pass(request, exchange, recorded, measurement);
            clock.close();
        } catch (BodyTooLarge e) {
            clock.close();
            fail(exchange, ApiException.tooLarge("Request entity too large: limit is " + e.limitBytes()), e);
        } catch (ApiException e) {
            clock.close();
            fail(exchange, clock.isTimedOut() ? timedOut() : e, e);
        } catch (IOException e) {
            clock.close();
            if (!clock.isTimedOut()) {
                throw e;
            }
            fail(exchange, timedOut(), e);
        } catch (RuntimeException e) {
            clock.close();
            if (!clock.isTimedOut()) {
                log.atError()
                        .setCause(e)
                        .addKeyValue("verb", request.verb())
                        .addKeyValue("path", request.path())
                        .log("request failed");
            }
            fail(exchange, clock.isTimedOut() ? timedOut() : ApiException.internal(String.valueOf(e.getMessage())), e);
        } finally {
            if (clock.isTimedOut()) {
                measurement.timedOut();
            }
        }
    }

    private void pass(
            RequestInfo request, ObservedExchange exchange, RecordedRequest recorded, RequestMeasurement measurement)
            throws IOException {
        Authenticated authenticated = identify(request, exchange, recorded);
        try (var place = stages.fairness().enter(authenticated, exchange)) {
            exchange.whenUpgraded(place::close);
            Route route = stages.routes().route(exchange.method(), request);
            // Authorize even if no route matches, as upstream does: only a caller with access to a path learns that
            // the path does not exist.
            Authorized authorized = authorize(authenticated, exchange);
            measurement.dispatched(authorized.notes());
            if (LongRunning.is(request)) {
                boolean isRemoteWatch =
                        request.verb().equals("watch") && exchange.connection().isPresent();
                (isRemoteWatch ? remoteWatches : longRequests)
                        .during(() -> dispatch(route, authorized, exchange, recorded));
            } else {
                dispatch(route, authorized, exchange, recorded);
            }
        }
    }

    private Authenticated identify(RequestInfo request, Exchange exchange, RecordedRequest recorded) {
        Authenticated known = authenticate(request, exchange);
        recorded.from(known);
        Authenticated authenticated = stages.authenticator().impersonate(known, exchange);
        recorded.as(authenticated);
        return authenticated;
    }

    private Authenticated authenticate(RequestInfo request, Exchange exchange) {
        boolean isAuthenticated = false;
        try {
            Authenticated known = stages.authenticator().authenticate(request, exchange);
            isAuthenticated = true;
            return known;
        } finally {
            stages.accessMetrics().authentication(exchange, isAuthenticated);
        }
    }

    private Authorized authorize(Authenticated authenticated, Exchange exchange) {
        boolean isAllowed = false;
        try {
            Authorized authorized = stages.authorizer().authorize(authenticated, exchange.query());
            isAllowed = true;
            return authorized;
        } finally {
            stages.accessMetrics().authorization(isAllowed);
        }
    }

    private void dispatch(Route route, Authorized authorized, Exchange exchange, RecordedRequest recorded)
            throws IOException {
        switch (route) {
            case Route.Rejected rejected -> throw new ApiException(rejected.status());
            case Route.Aggregated aggregated ->
                longRequests.during(() -> aggregated.api().answer(authorized, exchange));
            case Route.NonResource _ ->
                stages.pages().handle(exchange, () -> stages.staleReads().areToleratedBy(authorized));
            case Route.Resource resource
            when authorized.request().subresource().equals("proxy") -> {
                stages.resources().admitConnection(resource, authorized, exchange);
                stages.connections().proxy(authorized, exchange);
            }
            case Route.Resource resource -> {
                recorded.withObjects();
                stages.resources().handle(resource, authorized, exchange);
            }
        }
    }

    private static void fail(Exchange exchange, ApiException failure, Exception cause) throws IOException {
        if (exchange.isCommitted()) {
            throw new IOException("the response was aborted: " + cause.getMessage(), cause);
        }
        // Clear the timeout's interrupt, which would prevent writing the response.
        Thread.interrupted();
        exchange.responseHeaders().remove("Content-Length").remove("Content-Encoding");
        StatusResponse.send(exchange, failure.status());
    }

    private static ApiException timedOut() {
        return new ApiException(
                new ApiStatus(504, "Timeout", "Timeout: request did not complete within the allotted timeout", null));
    }

    private String auditId(Exchange exchange) {
        return exchange.requestHeaders()
                .first(RequestInfo.ID_HEADER)
                .filter(id -> !id.isBlank() && id.length() <= MAX_ID_CHARS)
                .orElseGet(this::newId);
    }

    private String newId() {
        long high = ((ids.nextLong() ^ idMask) & ~0xf000L) | 0x4000L;
        return new UUID(high, (ids.nextLong() >>> 2) | Long.MIN_VALUE).toString();
    }
}
