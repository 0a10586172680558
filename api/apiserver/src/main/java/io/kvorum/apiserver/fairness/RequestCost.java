package io.kvorum.apiserver.fairness;

import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.http.QueryParameters;
import io.kvorum.registry.Registry;

/** Estimates the seats that a request needs. A large list request uses much CPU time and takes several seats. Thread-safe. */
final class RequestCost {
    private static final int OBJECTS_PER_SEAT = 100;
    private static final int MOST = 10;
    private static final double MAX_OF_A_LEVEL = 0.15;

    private final Registry registry;

    RequestCost(Registry registry) {
        this.registry = registry;
    }

    /** @param nominal the nominal seats of the priority level */
    int seats(RequestInfo request, QueryParameters query, int nominal) {
        boolean readsMany = request.verb().equals("list") || (request.verb().equals("watch") && sendsObjects(query));
        if (!readsMany || !request.name().isEmpty() || request.resource() == null) {
            return 1;
        }
        int objects = registry.kinds()
                .resource(request.resource())
                .filter(type -> !type.storagePrefix().isEmpty())
                .map(registry::sizeInMemory)
                .orElse(0);
        long most = Math.clamp((long) Math.ceil(nominal * MAX_OF_A_LEVEL), 1, MOST);
        return (int) Math.clamp(Math.ceilDiv(objects, OBJECTS_PER_SEAT), 1, most);
    }

    /** Returns true if a watch sends initial events. */
    private static boolean sendsObjects(QueryParameters query) {
        String version = query.first("resourceVersion").orElse("");
        return query.flag("sendInitialEvents") || version.isEmpty() || version.equals("0");
    }
}
