package io.kvorum.apiserver.proxy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites the URLs in a backend's response so that they lead through the proxy.
 *
 * @param prefix the proxy's path without a final slash, such as {@code /api/v1/namespaces/a/pods/b/proxy}
 * @param backend the backend's host and port
 * @param apiServer the host and port that the client connected to
 */
record ProxyUrls(String prefix, String backend, String apiServer) {
    private static final Pattern ABSOLUTE = Pattern.compile(
            "(?<origin>(?:[A-Za-z][A-Za-z0-9+.-]*:)?//(?<host>[^/?#]*))?+(?<path>/[^?#]*)(?<rest>.*)", Pattern.DOTALL);

    /** Rewrites a URL so that it leads through the proxy. Relative URLs and URLs of other hosts stay unchanged. */
    String rewrite(String url) {
        Matcher parts = ABSOLUTE.matcher(url);
        if (!parts.matches()) {
            return url;
        }
        String host = parts.group("host");
        boolean isApiServer = apiServer.equals(host);
        if (host != null
                && !isApiServer
                && !backend.equals(host)
                && !backend.equals(host + ":80")
                && !backend.equals(host + ":443")) {
            return url;
        }
        String path = parts.group("path");
        return (isApiServer ? parts.group("origin") : "")
                + (path.startsWith(prefix) ? path : prefix + clean(path))
                + parts.group("rest");
    }

    /** Removes empty and dot segments, and keeps a final slash. */
    private static String clean(String path) {
        Deque<String> segments = new ArrayDeque<>();
        for (String segment : path.split("/", -1)) {
            if (segment.equals("..")) {
                segments.pollLast();
            } else if (!segment.isEmpty() && !segment.equals(".")) {
                segments.addLast(segment);
            }
        }
        return "/" + String.join("/", segments) + (path.endsWith("/") && !segments.isEmpty() ? "/" : "");
    }
}
