package io.kvorum.apiserver.requestmetrics;

import io.kvorum.apimachinery.type.GroupVersionResource;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.http.Exchange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The label values of a request, by upstream's rules. Only the resource and the subresource can be text from the client.
 *
 * @param subresource for a non-resource URL, its first segment if that is a known one, such as {@code /readyz}
 */
record RequestLabels(
        String verb, String dryRun, GroupVersionResource resource, String subresource, String scope, String component) {
    static final List<String> NAMES =
            List.of("verb", "group", "version", "resource", "subresource", "scope", "component");

    private static final GroupVersionResource NONE = new GroupVersionResource("", "", "");
    private static final List<String> PAGES =
            List.of("/healthz", "/livez", "/readyz", "/metrics", "/version", "/openapi");

    static RequestLabels of(RequestInfo request, Exchange exchange) {
        GroupVersionResource resource = request.resource();
        if (resource == null) {
            return switch (request.path()) {
                case "/api" -> new RequestLabels(method(exchange), "", NONE, "api", "", "apiserver");
                case "/apis" -> new RequestLabels(method(exchange), "", NONE, "apis", "", "apiserver");
                default -> new RequestLabels(method(exchange), "", NONE, page(request.path()), "", "");
            };
        }
        return new RequestLabels(
                verb(request, exchange),
                dryRun(request, exchange),
                resource,
                request.subresource(),
                scope(request, exchange),
                "apiserver");
    }

    boolean hasResource() {
        return !resource.equals(NONE);
    }

    /** Returns labels that contain no text from the client. */
    RequestLabels withoutResource(String newComponent) {
        return new RequestLabels(verb, "", NONE, "", "", newComponent);
    }

    /** Returns the values in the order of {@link #NAMES}. */
    List<String> values() {
        return List.of(verb, resource.group(), resource.version(), resource.resource(), subresource, scope, component);
    }

    private static String verb(RequestInfo request, Exchange exchange) {
        return switch (request.subresource()) {
            case "exec", "attach", "portforward", "proxy", "log" -> "CONNECT";
            default ->
                switch (request.verb()) {
                    case "list" -> "LIST";
                    case "watch" -> "WATCH";
                    case "patch" -> isApply(exchange) ? "APPLY" : "PATCH";
                    default -> method(exchange);
                };
        };
    }

    private static String method(Exchange exchange) {
        return switch (exchange.method()) {
            case "GET" -> "GET";
            case "POST" -> "POST";
            case "PUT" -> "PUT";
            case "PATCH" -> "PATCH";
            case "DELETE" -> "DELETE";
            default -> "other";
        };
    }

    private static boolean isApply(Exchange exchange) {
        return exchange.requestHeaders().first("Content-Type").orElse("").startsWith("application/apply-patch");
    }

    private static String dryRun(RequestInfo request, Exchange exchange) {
        return switch (request.verb()) {
            case "create", "update", "patch", "delete", "deletecollection" ->
                switch (exchange.query().first("dryRun").orElse("")) {
                    case "" -> "";
                    case "All" -> "All";
                    default -> "invalid";
                };
            default -> "";
        };
    }

    private static String scope(RequestInfo request, Exchange exchange) {
        if (!request.name().isEmpty()
                || request.verb().equals("create")
                || exchange.query().first("fieldSelector").orElse("").startsWith("metadata.name=")) {
            return "resource";
        }
        return request.namespace().isEmpty() ? "cluster" : "namespace";
    }

    private static String page(String path) {
        for (String page : PAGES) {
            if (path.startsWith(page) && (path.length() == page.length() || path.charAt(page.length()) == '/')) {
                return page;
            }
        }
        return "";
    }

    // Compares the labels. Implemented explicitly, because a record's generated methods are slow until the JIT has
    // fully optimized their callers.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RequestLabels that
                && verb.equals(that.verb)
                && resource.equals(that.resource)
                && subresource.equals(that.subresource)
                && scope.equals(that.scope)
                && dryRun.equals(that.dryRun)
                && component.equals(that.component);
    }

    @Override
    public int hashCode() {
        return ((resource.hashCode() * 31 + verb.hashCode()) * 31 + subresource.hashCode()) * 31 + scope.hashCode();
    }
}
