package io.kvorum.apiserver.http;

import java.util.List;

/** Identifies long-running requests, which are exempt from timeouts and concurrency limits. Thread-safe. */
public final class LongRunning {
    private static final List<String> VERBS = List.of("watch", "proxy");
    private static final List<String> SUBRESOURCES = List.of("attach", "exec", "proxy", "log", "portforward");

    private LongRunning() {}

    public static boolean is(RequestInfo request) {
        return VERBS.contains(request.verb()) || SUBRESOURCES.contains(request.subresource());
    }
}
