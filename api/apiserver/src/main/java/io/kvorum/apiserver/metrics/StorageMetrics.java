package io.kvorum.apiserver.metrics;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.model.metrics.Buckets;
import io.kvorum.model.metrics.Histogram;
import io.kvorum.registry.Registry;
import io.kvorum.registry.storage.StoreRequests;
import io.kvorum.registry.storage.StoreRequests.Operation;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/** Reports the number of stored objects and the registry's requests to the datastore, under upstream's names. Thread-safe. */
public final class StorageMetrics {
    private static final List<String> REQUEST_LABELS = List.of("group", "resource", "operation");

    private final ResourceSeries<Map<Operation, Requests>> requests;

    private record Requests(Histogram duration, AtomicLong errors) {}

    private StorageMetrics(Registry registry) {
        this.requests =
                new ResourceSeries<>(registry.kinds(), registry.storeRequests()::isStored, StorageMetrics::none);
    }

    public static void register(MetricFamilies families, Registry registry) {
        StorageMetrics metrics = new StorageMetrics(registry);
        registry.storeRequests().observe(metrics::completed);
        metrics.registerRequests(families);
        families.gauge(
                "apiserver_storage_objects",
                "Stored objects, by qualified resource name.",
                List.of("resource"),
                series -> registry.objectCounts()
                        .forEach((resource, count) -> series.call(count.doubleValue(), resource.qualified())));
        families.gauge(
                "apiserver_resource_objects",
                "Stored objects, by API group and resource.",
                List.of("group", "resource"),
                series -> registry.objectCounts()
                        .forEach((resource, count) ->
                                series.call(count.doubleValue(), resource.group(), resource.resource())));
    }

    private void registerRequests(MetricFamilies families) {
        families.histogram(
                "etcd_request_duration_seconds",
                "Duration of the API server's requests to the datastore, of any type.",
                REQUEST_LABELS,
                series -> forEach((each, labels) -> series.call(each.duration(), labels)));
        families.counter(
                "etcd_requests_total",
                "Requests of the API server to the datastore.",
                REQUEST_LABELS,
                series -> forEach(
                        (each, labels) -> series.call((double) each.duration().count(), labels)));
        families.counter(
                "etcd_request_errors_total",
                "Failed requests of the API server to the datastore.",
                REQUEST_LABELS,
                series -> forEach((each, labels) -> series.call(each.errors().doubleValue(), labels)));
    }

    private static Map<Operation, Requests> none() {
        Map<Operation, Requests> all = new EnumMap<>(Operation.class);
        for (Operation operation : Operation.values()) {
            all.put(operation, new Requests(new Histogram(Buckets.REQUEST_SECONDS), new AtomicLong()));
        }
        return all;
    }

    /** Implements {@link StoreRequests.Observer}. */
    private void completed(GroupVersionResource resource, Operation operation, long nanos, boolean isFailed) {
        Requests series = Objects.requireNonNull(requests.of(resource).get(operation));
        series.duration().observeNanos(nanos);
        if (isFailed) {
            series.errors().incrementAndGet();
        }
    }

    private void forEach(BiConsumer<Requests, String[]> action) {
        requests.forEach((resource, all) -> all.forEach((operation, series) -> {
            if (series.duration().count() > 0) {
                action.accept(series, new String[] {resource.group(), resource.resource(), operation.label()});
            }
        }));
    }
}
