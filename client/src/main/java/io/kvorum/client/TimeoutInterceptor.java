package io.kvorum.client;

import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.net.http.HttpTimeoutException;
import java.util.concurrent.TimeoutException;

/** Reports the requests that got no response in time. Thread-safe. */
record TimeoutInterceptor(Runnable onTimeout) implements Interceptor {
    @Override
    public void afterConnectionFailure(HttpRequest request, Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof HttpTimeoutException || cause instanceof TimeoutException) {
                onTimeout.run();
                return;
            }
        }
    }
}
