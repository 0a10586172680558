package io.kvorum.kubelet.server;

import java.util.List;
import java.util.Locale;

/**
 * The permission that a kubelet API request requires, as in upstream.
 *
 * @param subresources of the Node; any one of them is sufficient
 */
record RequiredPermission(String verb, List<String> subresources) {
    static RequiredPermission of(String method, String path) {
        String first = path.substring(1).split("/", 2)[0];
        return switch (first) {
            case "metrics" -> new RequiredPermission(verb(method), List.of("metrics"));
            case "stats" -> new RequiredPermission(verb(method), List.of("stats"));
            case "logs" -> new RequiredPermission(verb(method), List.of("log"));
            case "healthz", "configz" -> new RequiredPermission(verb(method), List.of(first, "proxy"));
            case "pods", "runningpods" -> new RequiredPermission(verb(method), List.of("pods", "proxy"));
            // WebSocket requests use GET, but read permission must not allow running commands.
            case "exec", "attach", "portForward", "run" -> new RequiredPermission("create", List.of("proxy"));
            default -> new RequiredPermission(verb(method), List.of("proxy"));
        };
    }

    private static String verb(String method) {
        return switch (method.toUpperCase(Locale.ROOT)) {
            case "GET", "HEAD", "OPTIONS" -> "get";
            case "PUT" -> "update";
            case "PATCH" -> "patch";
            case "DELETE" -> "delete";
            default -> "create";
        };
    }
}
