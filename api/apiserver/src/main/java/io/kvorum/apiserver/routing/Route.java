package io.kvorum.apiserver.routing;

import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.aggregation.AggregatedApi;
import io.kvorum.kinds.Kind;

/** The destination of a request, decided before authorization. Immutable. */
public sealed interface Route {
    /** A URL that names no resource, such as {@code /version}. */
    record NonResource() implements Route {}

    /** A group and version that an APIService delegates to another server. */
    record Aggregated(AggregatedApi api) implements Route {}

    /** A served resource or subresource, in its own scope and with a verb that it supports. */
    record Resource(ResourceType type, Kind kind) implements Route {}

    /** A request that no handler serves: 404, 405, or 503 while the server is still starting. */
    record Rejected(ApiStatus status) implements Route {}
}
