package io.kvorum.testcluster.request;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apimachinery.type.ResourceType;
import io.kvorum.apiserver.http.RequestInfo;
import java.util.List;
import java.util.Optional;

/**
 * The requests that a fault applies to. Immutable.
 *
 * @param verbs the verbs, as in RBAC; {@code *} for all
 * @param type the resource in any version; empty for all resources and their subresources
 * @param subresource empty for the resource itself; {@code *} for the resource and all its subresources
 */
public record RequestPattern(List<String> verbs, Optional<ResourceType> type, String subresource) {
    private static final List<String> VERBS =
            List.of("get", "list", "watch", "create", "update", "patch", "delete", "deletecollection", "*");

    public RequestPattern {
        verbs = verbs.stream().map(String::strip).toList();
        if (!VERBS.containsAll(verbs)) {
            throw new IllegalArgumentException("the verbs must be among %s, got %s".formatted(VERBS, verbs));
        }
        if (!subresource.isEmpty()
                && !subresource.equals("*")
                && type.flatMap(known -> known.subresource(subresource)).isEmpty()) {
            throw new IllegalArgumentException("the resource has no subresource \"%s\"".formatted(subresource));
        }
    }

    boolean matches(RequestInfo request) {
        GroupVersionResource resource = request.resource();
        return resource != null
                && (verbs.contains("*") || verbs.contains(request.verb()))
                && type.map(wanted -> wanted.id().qualified().equals(resource.qualified())
                                && (subresource.equals("*") || subresource.equals(request.subresource())))
                        .orElse(true);
    }

    /** Returns the call with which a test selects these requests. */
    @Override
    public String toString() {
        return "requests(\"%s\", \"%s%s\")"
                .formatted(
                        String.join(",", verbs),
                        type.map(known -> known.id().resource()).orElse("*"),
                        subresource.isEmpty() ? "" : "/" + subresource);
    }
}
