package io.kvorum.apiserver.requestmetrics;

import io.kvorum.apiserver.http.ObservedExchange;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.metrics.MetricFamilies;
import io.kvorum.apiserver.routing.Route;
import io.kvorum.apiserver.routing.RoutingTable;
import io.kvorum.kinds.ServedKinds;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the series of a request's metrics with one lookup. Only a resource, subresource and verb that the server serves become labels,
 * and their series are removed when the resource is removed. Thread-safe.
 */
public final class RequestMetrics {
    static final String AGGREGATOR = "aggregator";

    /** Beyond this many series, requests are recorded without their resource. */
    private static final int MAX_SERIES = 4000;

    private final Map<RequestLabels, RequestSeries> series = new ConcurrentHashMap<>();
    private final ServedKinds kinds;
    private final RoutingTable routes;

    public RequestMetrics(MetricFamilies families, ServedKinds kinds, RoutingTable routes) {
        this.kinds = kinds;
        this.routes = routes;
        kinds.follow(_ -> dropRemoved());
        new RequestMetricFamilies(this::current, kinds).register(families);
    }

    public RequestMeasurement begin(RequestInfo request, ObservedExchange exchange) {
        RequestLabels labels = RequestLabels.of(request, exchange);
        // The labels of a non-resource URL do not show whether it belongs to an aggregated API.
        RequestSeries known = request.isResourceRequest() ? series.get(labels) : null;
        if (known == null) {
            known = series.computeIfAbsent(permitted(labels, request, exchange.method()), RequestSeries::new);
        }
        return new RequestMeasurement(known, request, exchange);
    }

    private RequestLabels permitted(RequestLabels labels, RequestInfo request, String method) {
        return switch (routes.route(method, request)) {
            case Route.Resource _ when series.size() < MAX_SERIES -> labels;
            case Route.NonResource _ -> labels;
            case Route.Aggregated _ -> labels.withoutResource(AGGREGATOR);
            case Route.Resource _, Route.Rejected _ -> labels.withoutResource(labels.component());
        };
    }

    private List<RequestSeries> current() {
        return series.values().stream()
                .filter(each -> !isRemoved(each.labels()))
                .toList();
    }

    private void dropRemoved() {
        series.keySet().removeIf(this::isRemoved);
    }

    private boolean isRemoved(RequestLabels labels) {
        return labels.hasResource() && kinds.resource(labels.resource()).isEmpty();
    }
}
