package io.kvorum.apiserver.http;

import io.kvorum.apimachinery.type.GroupVersion;
import io.kvorum.apimachinery.type.GroupVersionResource;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of a request, derived only from its method, path and query.
 *
 * @param verb create, update, patch, get, list, watch, delete or deletecollection; for non-resource URLs the method in lower case
 * @param resource null for a non-resource URL, such as {@code /version}
 * @param subresource such as {@code status}, or {@code proxy} for {@code .../proxy/a/b}; empty for none
 * @param rest for proxies, the path after the subresource without a leading slash; otherwise empty
 * @param namespace empty for a cluster-wide request; for a Namespace its own name, as upstream
 * @param name empty for a collection
 * @param hasNamespacePrefix whether {@code namespaces/NAME/} precedes the resource in the path
 */
public record RequestInfo(
        String verb,
        String path,
        @Nullable GroupVersion groupVersion,
        @Nullable GroupVersionResource resource,
        String subresource,
        String rest,
        String namespace,
        String name,
        boolean hasNamespacePrefix) {
    /** The response header that identifies the request in logs and to webhooks. */
    public static final String ID_HEADER = "Audit-ID";

    public RequestInfo withName(String other) {
        return new RequestInfo(
                verb, path, groupVersion, resource, subresource, rest, namespace, other, hasNamespacePrefix);
    }

    public boolean isResourceRequest() {
        return resource != null;
    }
}
