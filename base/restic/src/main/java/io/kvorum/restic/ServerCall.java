package io.kvorum.restic;

import io.kvorum.http.client.ServerClient;
import io.kvorum.http.client.ServerJson;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.http.client.ServerRequestFailed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;

/**
 * Requests to one backup route of a server. A rejection is a {@link BackupFailed}. Thread-safe.
 *
 * @param path the route with at least one query parameter
 */
public record ServerCall(ServerClient server, String path) {
    /** Not 404, with which an earlier release responds to all these routes. */
    static final int NO_FILE = 410;

    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_LIMIT = Duration.ofMinutes(3);
    /** The response to an upload waits for the bandwidth limit. */
    private static final Duration UPLOAD_LIMIT = Duration.ofMinutes(30);

    public ServerCall with(String parameter, Object value) {
        return new ServerCall(
                server, path + "&" + parameter + "=" + URLEncoder.encode(value.toString(), StandardCharsets.UTF_8));
    }

    public <T> T get(Class<T> type) throws IOException {
        try {
            return server.send(ServerRequest.get(path)
                            .within(RESPONSE_LIMIT)
                            .connectingWithin(CONNECT_LIMIT, RESPONSE_LIMIT))
                    .read(type);
        } catch (ServerRequestFailed e) {
            throw translate(e);
        }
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
        try {
            server.stream(request, (length, body) -> {
                sink.accept(length, body);
                return true;
            });
        } catch (ServerRequestFailed e) {
            throw translate(e);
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
