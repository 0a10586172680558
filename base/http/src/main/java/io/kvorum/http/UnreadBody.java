package io.kvorum.http;

import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Discards a request body that the endpoint did not read. Jetty would otherwise reset the HTTP/2 stream or close the HTTP/1.1
 * connection without notice, and the client would lose this response or the next one. Thread-safe.
 */
final class UnreadBody {
    private static final Duration DEADLINE = Duration.ofSeconds(2);

    private UnreadBody() {}

    /** Completes the callback when the body has ended, or fails it at the deadline. Does not block. */
    static void discard(Request request, Callback callback) {
        Scheduler.Task deadline = request.getComponents()
                .getScheduler()
                .schedule(() -> request.fail(new TimeoutException("the request body did not end")), DEADLINE);
        Content.Source.consumeAll(request, Callback.from(deadline::cancel, callback));
    }
}
