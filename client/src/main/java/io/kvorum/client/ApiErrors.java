package io.kvorum.client;

import io.fabric8.kubernetes.client.KubernetesClientException;

/** Interprets failed API requests. Pure functions. */
public final class ApiErrors {
    private ApiErrors() {}

    /** The server's message, without the request and the Status dump that the client library adds. */
    public static String message(RuntimeException failure) {
        if (failure instanceof KubernetesClientException rejection
                && rejection.getStatus() != null
                && rejection.getStatus().getMessage() != null) {
            return rejection.getStatus().getMessage();
        }
        return String.valueOf(failure.getMessage());
    }

    /** True if the request failed whatever its object: the server is unreachable or overloaded, or has no quorum. */
    public static boolean isUnavailable(RuntimeException failure) {
        return failure instanceof KubernetesClientException rejection
                && (rejection.getCode() <= 0
                        || rejection.getCode() == 429
                        || rejection.getCode() == 503
                        || rejection.getCode() == 504);
    }

    /** True if the server rejected a new object because its namespace is being deleted. */
    public static boolean isNamespaceTerminating(RuntimeException failure) {
        return failure instanceof KubernetesClientException rejection
                && rejection.getCode() == 403
                && message(failure).contains("because it is being terminated");
    }
}
