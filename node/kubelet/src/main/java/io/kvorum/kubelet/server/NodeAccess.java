package io.kvorum.kubelet.server;

import java.util.List;
import java.util.Locale;

/**
 * What a request to the kubelet needs a right to, as upstream has it.
 *
 * @param subresources of the Node; one of them is enough
 */
record NodeAccess(String verb, List<String> subresources) {
    static NodeAccess of(String method, String path) {
        String first = path.substring(1).split("/", 2)[0];
        return switch (first) {
            case "metrics" -> new NodeAccess(verb(method), List.of("metrics"));
            case "stats" -> new NodeAccess(verb(method), List.of("stats"));
            case "logs" -> new NodeAccess(verb(method), List.of("log"));
            case "healthz", "configz" -> new NodeAccess(verb(method), List.of(first, "proxy"));
            case "pods", "runningpods" -> new NodeAccess(verb(method), List.of("pods", "proxy"));
            // by a WebSocket they come as GET, and a right to read is none to run programs
            case "exec", "attach", "portForward", "run" -> new NodeAccess("create", List.of("proxy"));
            default -> new NodeAccess(verb(method), List.of("proxy"));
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
