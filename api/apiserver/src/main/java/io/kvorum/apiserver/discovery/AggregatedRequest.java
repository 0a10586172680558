package io.kvorum.apiserver.discovery;

import io.kvorum.apimachinery.codec.MediaType;
import io.kvorum.http.Exchange;
import java.util.Optional;

/** Detects a request for aggregated discovery from its Accept header. Thread-safe. */
final class AggregatedRequest {
    private AggregatedRequest() {}

    /** Returns the requested version of apidiscovery.k8s.io; empty if the client requests legacy discovery. */
    static Optional<String> wantedVersion(Exchange exchange) {
        String accept = String.join(",", exchange.requestHeaders().all("Accept"));
        for (MediaType wanted : MediaType.parseAccept(accept)) {
            if (wanted.covers("application/json")) {
                boolean isAggregated = wanted.parameter("g").equals("apidiscovery.k8s.io")
                        && wanted.parameter("as").equals("APIGroupDiscoveryList")
                        && wanted.parameter("v").equals("v2");
                if (isAggregated) {
                    return Optional.of(wanted.parameter("v"));
                }
                if (wanted.parameter("as").isEmpty()) {
                    return Optional.empty();
                }
            }
        }
        return Optional.empty();
    }

    static String contentType(String version) {
        return "application/json;g=apidiscovery.k8s.io;v=%s;as=APIGroupDiscoveryList".formatted(version);
    }
}
