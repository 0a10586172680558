package io.kvorum.http;

import io.kvorum.model.task.Threads;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.io.EofException;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each Jetty request on a virtual thread with an {@link Exchange}. Called by Jetty's threads, and never blocks them. */
final class EndpointHandler extends Handler.Abstract.NonBlocking {
    private static final Logger log = LoggerFactory.getLogger(EndpointHandler.class);

    /** The number of large buffers that all responses share, 8 MiB in total. */
    private static final int LARGE_BUFFERS = 32;

    private final Endpoint endpoint;
    private final JettyExchange.Shared shared;
    private final InFlightRequests running;
    private final ClientConnections connections;
    private final ThreadFactory threads = Threads.virtual("http-request");

    EndpointHandler(Endpoint endpoint, HttpConfig config, InFlightRequests running, ClientConnections connections) {
        this.endpoint = endpoint;
        this.shared = new JettyExchange.Shared(config, new Semaphore(LARGE_BUFFERS));
        this.connections = connections;
        this.running = running;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        ClientConnection connection = connections
                .find(request.getConnectionMetaData().getConnection().getEndPoint())
                .orElse(null);
        if (connection == null) {
            callback.failed(new EofException("the connection has been closed"));
            return true;
        }
        Conversation conversation = new Conversation(request, response, callback, connection);
        Thread thread = conversation.thread;
        if (!running.enter(thread)) {
            conversation.client.close();
            Response.writeError(request, response, callback, HttpStatus.SERVICE_UNAVAILABLE_503, "shutting down");
            return true;
        }
        // A watch may be idle for longer than the connection's timeout, which applies only to pending reads and
        // writes.
        request.addIdleTimeoutListener(timeout -> false);
        request.addFailureListener(gone -> thread.interrupt());
        Request.addCompletionListener(request, conversation);
        thread.start();
        return true;
    }

    /** A request, which is in flight until its thread has finished and its response has been sent. */
    private final class Conversation implements Runnable, Consumer<Throwable> {
        private final Request request;
        private final Response response;
        private final Callback callback;
        private final ClientRequest client;
        private final Thread thread = threads.newThread(this);
        private final AtomicBoolean isHalfDone = new AtomicBoolean();

        Conversation(Request request, Response response, Callback callback, ClientConnection connection) {
            this.client = connection.begin(request, thread);
            this.request = request;
            this.response = response;
            this.callback = callback;
        }

        @Override
        public void run() {
            try {
                answer(request, response, callback, client);
            } finally {
                client.beginWait(0); // for the last write
                accept(null);
            }
        }

        @Override
        public void accept(@Nullable Throwable failure) {
            if (isHalfDone.getAndSet(true)) {
                client.close();
                running.leave(thread);
            }
        }
    }

    private void answer(Request request, Response response, Callback callback, ClientRequest client) {
        JettyExchange exchange;
        try {
            exchange = new JettyExchange(request, response, callback, client, shared);
        } catch (IllegalArgumentException malformed) {
            if (!client.admit(request, RequestBody.WINDOW_BYTES)) {
                client.abort();
            }
            Response.writeError(request, response, callback, HttpStatus.BAD_REQUEST_400, malformed.getMessage());
            return;
        }
        try {
            if (exchange.admit()) {
                endpoint.handle(exchange);
            } else {
                exchange.reject();
            }
            exchange.finish();
        } catch (BodyTooLarge e) {
            exchange.fail(HttpStatus.PAYLOAD_TOO_LARGE_413, e);
        } catch (IOException e) {
            log.atDebug().setCause(e).addKeyValue("request", exchange).log("request aborted");
            exchange.fail(HttpStatus.INTERNAL_SERVER_ERROR_500, e);
        } catch (RuntimeException | Error e) {
            log.atError().setCause(e).addKeyValue("request", exchange).log("endpoint failed");
            exchange.fail(HttpStatus.INTERNAL_SERVER_ERROR_500, e);
        } finally {
            exchange.release();
        }
    }
}
