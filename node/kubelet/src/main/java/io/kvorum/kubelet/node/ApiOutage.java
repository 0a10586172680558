package io.kvorum.kubelet.node;

import io.fabric8.kubernetes.client.KubernetesClientException;

/**
 * Recognizes requests that failed because the API server is unreachable or has no quorum. The task {@code node-lease} logs such an outage
 * once, so work that is done per pod or per request logs it only at debug level. Stateless.
 */
public final class ApiOutage {
    private ApiOutage() {}

    public static boolean isCauseOf(Throwable failure) {
        // A request without a response has no positive code.
        return failure instanceof KubernetesClientException request
                && (request.getCode() <= 0 || request.getCode() == 429 || request.getCode() >= 502);
    }
}
