package io.kvorum.apiserver.routing;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apimachinery.status.ApiStatus;
import io.kvorum.apimachinery.type.BuiltInCatalogue;
import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.aggregation.AggregatedApi;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.kinds.Kinds;
import io.kvorum.kinds.ServedKinds;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Decides which group, version, resource, subresource, scope and verb this server serves. Handlers receive only requests that it has
 * routed, so the attributes that were authorized are the ones that are acted on. Thread-safe.
 */
public final class RoutingTable {
    private static final Route NOT_FOUND = new Route.Rejected(
            new ApiStatus(404, "NotFound", "the server could not find the requested resource", null));
    private static final Route METHOD_NOT_ALLOWED = new Route.Rejected(new ApiStatus(
            405, "MethodNotAllowed", "the server does not allow this method on the requested resource", null));
    private static final Set<String> COLLECTION_VERBS = Set.of("list", "watch", "create", "deletecollection");
    private static final Set<String> CUSTOM_SUBRESOURCES = Set.of("status", "scale");
    private static final Set<String> OBJECT_VERBS = Set.of("get", "watch", "update", "patch", "delete");
    private static final Set<String> ALL_NAMESPACES_VERBS = Set.of("list", "watch");

    private final ServedKinds kinds;
    private final Function<String, Optional<AggregatedApi>> aggregatedApis;

    /** @param aggregatedApis finds the aggregated API of a path; may throw {@link ApiException} */
    public RoutingTable(ServedKinds kinds, Function<String, Optional<AggregatedApi>> aggregatedApis) {
        this.kinds = kinds;
        this.aggregatedApis = aggregatedApis;
    }

    public Route route(String method, RequestInfo request) {
        try {
            Optional<AggregatedApi> aggregated = aggregatedApis.apply(request.path());
            if (aggregated.isPresent()) {
                return new Route.Aggregated(aggregated.get());
            }
        } catch (ApiException starting) {
            return new Route.Rejected(starting.status());
        }
        GroupVersionResource resource = request.resource();
        if (resource == null) {
            return new Route.NonResource();
        }
        Kinds served = kinds.now();
        ResourceType type = served.resource(resource).orElse(null);
        if (type != null && lacksCustomSubresource(type, request)) {
            return new Route.Rejected(
                    ApiException.notFound(type.id(), request.name()).status());
        }
        if (type == null || !hasPath(type, request)) {
            return NOT_FOUND;
        }
        return hasVerb(type, method, request) ? new Route.Resource(type, served.of(type)) : METHOD_NOT_ALLOWED;
    }

    private static boolean lacksCustomSubresource(ResourceType type, RequestInfo request) {
        return CUSTOM_SUBRESOURCES.contains(request.subresource())
                && type.subresource(request.subresource()).isEmpty()
                && BuiltInCatalogue.load().resource(type.id()).isEmpty();
    }

    private static boolean hasPath(ResourceType type, RequestInfo request) {
        if (request.verb().equals("proxy") || !hasScope(type, request)) {
            return false;
        }
        if (request.verb().equals("watch") && !type.verbs().contains("watch")) {
            // "?watch=true" is a parameter of the collection's path, "/watch/" is a path of its own
            return !isWatchPath(request) && request.name().isEmpty();
        }
        if (request.subresource().isEmpty()) {
            return request.rest().isEmpty()
                    && (request.name().isEmpty() || type.verbs().contains("get"));
        }
        return type.subresource(request.subresource()).isPresent()
                && !request.name().isEmpty()
                && !request.verb().equals("watch")
                && (request.rest().isEmpty() || request.subresource().equals("proxy"));
    }

    private static boolean hasScope(ResourceType type, RequestInfo request) {
        if (request.hasNamespacePrefix()) {
            return type.isNamespaced() && !request.namespace().isEmpty();
        }
        return !type.isNamespaced() || (request.name().isEmpty() && type.verbs().contains("list"));
    }

    private static boolean isWatchPath(RequestInfo request) {
        GroupVersion version = request.groupVersion();
        return version != null && request.path().contains("/" + version.version() + "/watch/");
    }

    private static boolean hasVerb(ResourceType type, String method, RequestInfo request) {
        String verb = request.verb();
        if (request.subresource().equals("proxy")) {
            return true;
        }
        if (method.equals("HEAD")) {
            return false;
        }
        if (!request.subresource().isEmpty()) {
            return type.subresource(request.subresource())
                    .filter(subresource -> subresource.verbs().contains(verb))
                    .isPresent();
        }
        if (!type.verbs().contains(verb) || (verb.equals("watch") && !method.equals("GET"))) {
            return false;
        }
        if (type.isNamespaced() && !request.hasNamespacePrefix()) {
            return ALL_NAMESPACES_VERBS.contains(verb);
        }
        return (request.name().isEmpty() ? COLLECTION_VERBS : OBJECT_VERBS).contains(verb);
    }
}
