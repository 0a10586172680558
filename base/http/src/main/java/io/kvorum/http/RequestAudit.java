package io.kvorum.http;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Lets an endpoint outside the Kubernetes API report the user of the current thread's request to the audit log. Thread-safe. */
public final class RequestAudit {
    private static final ScopedValue<Consumer<Identity>> RECORDER = ScopedValue.newInstance();

    /** An authenticated user. */
    public record User(String name, List<String> groups) {
        public User {
            groups = List.copyOf(groups);
        }
    }

    /**
     * The identity of a request. It must not contain secrets.
     *
     * @param effectiveUser differs from {@code user} if the request uses impersonation
     * @param annotations for the audit event
     */
    public record Identity(User user, User effectiveUser, Map<String, String> annotations) {
        public Identity {
            annotations = Map.copyOf(annotations);
        }
    }

    private RequestAudit() {}

    /** Handles a request, and passes the identity that the endpoint reports to the recorder. */
    public static void handle(Endpoint endpoint, Exchange exchange, Consumer<Identity> recorder) throws IOException {
        ScopedValue.where(RECORDER, recorder).call(() -> {
            endpoint.handle(exchange);
            return exchange;
        });
    }

    public static boolean isEnabled() {
        return RECORDER.isBound();
    }

    /**
     * Reports the identity. Call it once, before the request has any effect, and only if {@link #isEnabled}.
     *
     * @throws RuntimeException if the request must not proceed because it cannot be recorded
     */
    public static void report(Identity identity) {
        RECORDER.get().accept(identity);
    }
}
