package io.kvorum.kubelet.node;

import io.fabric8.kubernetes.client.KubernetesClientException;

/** Formats a failed API request as one line for the log. Stateless. */
final class ApiErrorMessage {
    private ApiErrorMessage() {}

    /**
     * Formats a failure. If the API server sent a message, uses only that message, because the client's exception repeats it together
     * with the request and the object.
     */
    static String of(Throwable failure) {
        if (failure instanceof KubernetesClientException rejected
                && rejected.getStatus() != null
                && rejected.getStatus().getMessage() != null) {
            return rejected.getStatus().getMessage();
        }
        // For a lost connection, only the cause has the details.
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root.equals(failure) ? String.valueOf(failure.getMessage()) : failure.getMessage() + " (" + root + ")";
    }
}
