package io.kvorum.restic;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import io.kvorum.model.task.Threads;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Requests to one backup route of a server. A rejection is a {@link BackupFailed}. Thread-safe.
 *
 * @param path the route with at least one query parameter
 */
public record ServerCall(ServerClient server, String path) {
    /** Not 404, with which a witness responds to all these routes. */
    static final int NO_FILE = 410;

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_LIMIT = Duration.ofMinutes(3);
    /** The response to an upload waits for the bandwidth limit. */
    private static final Duration UPLOAD_LIMIT = Duration.ofMinutes(30);

    private static final Duration PING_INTERVAL = Duration.ofSeconds(5);
    /** A ping shares a slow link with the transfers. */
    private static final Duration PING_LIMIT = Duration.ofSeconds(45);

    private static final Duration PING_CONNECT_LIMIT = Duration.ofSeconds(15);

    public ServerCall with(String parameter, Object value) {
        return new ServerCall(
                server, path + "&" + parameter + "=" + URLEncoder.encode(value.toString(), StandardCharsets.UTF_8));
    }

    public <T> T get(Class<T> type) throws IOException {
        ServerRequest request =
                ServerRequest.get(path).within(RESPONSE_LIMIT).connectingWithin(CONNECT_LIMIT, RESPONSE_LIMIT);
        return whileServerResponds(() -> server.send(request).read(type));
    }

    public void put(Object document) throws IOException {
        byte[] bytes = ServerJson.write(document);
        upload(bytes.length, new ByteArrayInputStream(bytes));
    }

    public void download(RepositoryFiles.Sink sink) throws IOException {
        transfer(ServerRequest.get(path).within(RESPONSE_LIMIT), sink);
    }

    void upload(long length, InputStream content) throws IOException {
        transfer(
                ServerRequest.upload(path, length, out -> RepositoryFiles.copy(content, out, length))
                        .within(UPLOAD_LIMIT),
                (_, body) -> body.transferTo(OutputStream.nullOutputStream()));
    }

    private void transfer(ServerRequest request, RepositoryFiles.Sink sink) throws IOException {
        var _ = whileServerResponds(() -> server.stream(request, (length, body) -> {
            sink.accept(length, body);
            return true;
        }));
    }

    /** A connection to a host that has lost power or its address stays open until the request's limit, so a slow request checks the server. */
    private <T> T whileServerResponds(Callable<T> request) throws IOException {
        var task = new FutureTask<>(request);
        Threads.start("backup-request", task);
        try {
            while (true) {
                try {
                    return task.get(PING_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                } catch (TimeoutException _) {
                    ping(task);
                }
            }
        } catch (ExecutionException e) {
            throw switch (e.getCause()) {
                case ServerRequestFailed failure -> translate(failure);
                case IOException failure -> failure;
                case RuntimeException failure -> throw failure;
                case null, default -> new IOException(e);
            };
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            task.cancel(true);
        }
    }

    private void ping(Future<?> request) throws IOException {
        try {
            var _ = server.exchange(
                    ServerRequest.get("/ping").within(PING_LIMIT).connectingWithin(PING_CONNECT_LIMIT, PING_LIMIT));
        } catch (ServerRequestFailed failure) {
            if (!request.isDone()) {
                throw new IOException("the server has stopped responding: " + failure.reason(), failure);
            }
        }
    }

    private static IOException translate(ServerRequestFailed failure) {
        if (failure.status() == NO_FILE) {
            return new NoSuchFileException(failure.reason());
        }
        if (failure.isPermanent()) {
            throw new BackupFailed(failure.reason());
        }
        return new IOException(failure.reason(), failure);
    }
}
