package io.kvorum.apiserver.proxy;

import io.kvorum.model.UrlHost;
import java.net.URI;

/**
 * The target of a proxied request.
 *
 * @param kind determines how its certificate is verified
 * @param host an IP address or DNS name that the caller has validated
 * @param pathAndQuery raw, with the leading slash
 * @param node the Node that a kubelet's certificate must name; empty for a pod
 */
record Backend(Kind kind, String host, int port, String pathAndQuery, String node) {
    static final int MAX_PORT = 65_535;

    enum Kind {
        /** TLS verified against the cluster CA and the Node's name, with the server's client certificate. */
        KUBELET,
        /** TLS without verification, as upstream. */
        POD_HTTPS,
        POD_HTTP
    }

    Backend(Kind kind, String host, int port, String pathAndQuery) {
        this(kind, host, port, pathAndQuery, "");
    }

    static boolean isPort(long number) {
        return number >= 1 && number <= MAX_PORT;
    }

    URI uri() {
        String scheme = kind == Kind.POD_HTTP ? "http" : "https";
        return URI.create(scheme + "://" + authority() + pathAndQuery);
    }

    String authority() {
        return UrlHost.of(host) + ":" + port;
    }
}
