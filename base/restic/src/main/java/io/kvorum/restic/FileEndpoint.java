package io.kvorum.restic;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import io.kvorum.http.client.ServerJson;
import io.kvorum.model.EnvironmentFailed;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Serves {@link RepositoryFiles} to a {@link RemoteFiles} that the caller has authorized. Thread-safe. */
public record FileEndpoint(RepositoryFiles files) implements Endpoint {
    /** Has no dots, so that a name cannot leave its tree. */
    private static final Pattern NAME = Pattern.compile("[a-z0-9-]{1,64}(/[a-z0-9-]{1,64}){0,4}");

    @Override
    public void handle(Exchange exchange) throws IOException {
        try {
            String name = exchange.query()
                    .first("name")
                    .filter(NAME.asMatchPredicate())
                    .orElseThrow(() -> new BackupFailed("invalid file name"));
            serve(exchange, name);
        } catch (NoSuchFileException e) {
            reject(exchange, ServerCall.NO_FILE, e);
        } catch (EnvironmentFailed | NumberFormatException e) {
            reject(exchange, 409, e);
        } catch (IOException e) {
            reject(exchange, 502, e);
        }
    }

    private void serve(Exchange exchange, String name) throws IOException {
        switch (exchange.query().first("operation").orElse("")) {
            case "size" -> ServerJson.respond(exchange, 200, files.size(name).orElse(-1));
            case "list" -> ServerJson.respond(exchange, 200, files.list(name));
            case "directories" -> ServerJson.respond(exchange, 200, files.directories(name));
            case "read" ->
                files.read(
                        name,
                        new RepositoryFiles.Span(number(exchange, "offset"), number(exchange, "length")),
                        sink(exchange));
            case "write" -> {
                receive(exchange, files, name);
                ServerJson.respond(exchange, 200, true);
            }
            case "delete" -> {
                files.delete(name);
                ServerJson.respond(exchange, 200, true);
            }
            default -> throw new BackupFailed("unknown file operation");
        }
    }

    static RepositoryFiles.Sink sink(Exchange exchange) {
        return (length, content) -> {
            exchange.responseHeaders().set("Content-Length", Long.toString(length));
            // Not closed after a failure, which would complete the response.
            OutputStream out = exchange.respond(200);
            RepositoryFiles.copy(content, out, length);
            out.close();
        };
    }

    /** Reads the whole body also after a failure, because the client reads the response only after it has sent everything. */
    static void receive(Exchange exchange, RepositoryFiles files, String name) throws IOException {
        long length = bounded(exchange.requestHeaders().first("Content-Length"));
        InputStream body = exchange.largeBody(length);
        try {
            files.write(name, length, body);
        } finally {
            body.transferTo(OutputStream.nullOutputStream());
        }
    }

    private static long number(Exchange exchange, String parameter) {
        return bounded(exchange.query().first(parameter));
    }

    private static long bounded(Optional<String> text) {
        return text.map(Long::parseLong)
                .filter(value -> value >= 0 && value <= RepositoryFiles.MAX_FILE_BYTES)
                .orElseThrow(() -> new BackupFailed("a size is missing or too large"));
    }

    static void reject(Exchange exchange, int status, Exception failure) throws IOException {
        if (exchange.isCommitted()) {
            throw new IOException(failure);
        }
        ServerJson.respondWithText(exchange, status, BackupFailed.describe(failure));
    }
}
