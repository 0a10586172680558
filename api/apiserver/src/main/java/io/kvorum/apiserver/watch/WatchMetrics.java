package io.kvorum.apiserver.watch;

import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.metrics.MetricFamilies;
import io.kvorum.apiserver.metrics.ResourceSeries;
import io.kvorum.kinds.ServedKinds;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Counts the events that watches send, under upstream's metric name. Thread-safe. */
public final class WatchMetrics {
    private final ResourceSeries<LongAdder> events;

    public WatchMetrics(MetricFamilies families, ServedKinds kinds) {
        this.events = new ResourceSeries<>(kinds, id -> kinds.resource(id).isPresent(), LongAdder::new);
        families.counter(
                "apiserver_watch_events_total",
                "Events sent to watching clients, without bookmarks.",
                List.of("group", "version", "resource"),
                series -> events.forEach(
                        (id, count) -> series.call(count.doubleValue(), id.group(), id.version(), id.resource())));
    }

    LongAdder eventsOf(ResourceType type) {
        return events.of(type.id());
    }
}
