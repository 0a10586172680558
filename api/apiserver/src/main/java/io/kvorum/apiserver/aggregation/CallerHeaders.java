package io.kvorum.apiserver.aggregation;

import io.kvorum.apimachinery.status.ApiException;
import io.kvorum.apiserver.authn.Caller;
import io.kvorum.apiserver.http.RequestInfo;
import io.kvorum.apiserver.proxy.ServiceRelay;
import io.kvorum.http.Exchange;
import io.kvorum.http.Headers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Builds the request headers that identify the caller to an aggregated API server, which trusts the front proxy certificate.
 * Thread-safe.
 */
final class CallerHeaders {
    /** The identity for the aggregator's own requests, with upstream's name. */
    static final Caller AGGREGATOR = new Caller("system:kube-aggregator", "", List.of("system:masters"), Map.of());

    private static final String PREFIX = "x-remote-";
    private static final String EXTRA = "X-Remote-Extra-";
    private static final String HEADER_SIGNS = "!#$&'*+-.^_`|~";

    private CallerHeaders() {}

    /** Returns the headers to forward, without any identity headers that the client sent. */
    static Headers of(Exchange exchange, Caller caller) {
        Headers passed = ServiceRelay.passedOn(exchange.requestHeaders());
        List<String> claims = new ArrayList<>();
        passed.forEach((name, value) -> {
            if (name.toLowerCase(Locale.ROOT).startsWith(PREFIX)) {
                claims.add(name);
            }
        });
        claims.forEach(passed::remove);
        exchange.responseHeaders().first(RequestInfo.ID_HEADER).ifPresent(id -> passed.set(RequestInfo.ID_HEADER, id));
        return add(passed, caller);
    }

    static Headers add(Headers headers, Caller caller) {
        headers.add("X-Remote-User", checked(caller.user()));
        if (!caller.uid().isEmpty()) {
            headers.add("X-Remote-Uid", checked(caller.uid()));
        }
        caller.groups().forEach(group -> headers.add("X-Remote-Group", checked(group)));
        caller.extra()
                .forEach((key, values) -> values.forEach(value -> headers.add(EXTRA + escaped(key), checked(value))));
        return headers;
    }

    /** Two different names must not be encoded as the same header value. */
    private static String checked(String value) {
        if (value.chars().anyMatch(sign -> sign < ' ' || sign > '~')) {
            throw ApiException.badRequest(
                    "cannot proxy to an aggregated API server: the user name or a group is not ASCII");
        }
        return value;
    }

    /** Percent-encodes {@code %} and every byte that is invalid in a header name, as upstream's servers expect. */
    private static String escaped(String key) {
        StringBuilder escaped = new StringBuilder();
        for (byte each : key.getBytes(StandardCharsets.UTF_8)) {
            char sign = (char) (each & 0xff);
            boolean isPlain = sign < 128 && (Character.isLetterOrDigit(sign) || HEADER_SIGNS.indexOf(sign) >= 0);
            escaped.append(isPlain ? String.valueOf(sign) : "%%%02X".formatted((int) sign));
        }
        return escaped.toString();
    }
}
