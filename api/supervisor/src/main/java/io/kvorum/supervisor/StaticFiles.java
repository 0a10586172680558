package io.kvorum.supervisor;

import io.kvorum.http.Endpoint;
import io.kvorum.http.Exchange;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Serves the files in {@code server/static} without authentication, such as charts for the Helm Jobs. Thread-safe. */
record StaticFiles(Path directory) implements Endpoint {
    static final String PREFIX = "/static/";

    @Override
    public void handle(Exchange exchange) throws IOException {
        Path file = file(exchange.path().substring(PREFIX.length()));
        exchange.responseHeaders().set("Content-Type", "application/octet-stream");
        exchange.responseHeaders().set("Content-Length", Long.toString(Files.size(file)));
        try (OutputStream out = exchange.respond(200)) {
            if (!exchange.method().equals("HEAD")) {
                Files.copy(file, out);
            }
        }
    }

    private Path file(String name) {
        try {
            Path file = directory.resolve(name).normalize();
            if (file.startsWith(directory) && Files.isRegularFile(file)) {
                return file;
            }
        } catch (InvalidPathException e) {
            throw new RequestRejected(404, "invalid file name");
        }
        throw new RequestRejected(404, "%s not found in the directory server/static of this server".formatted(name));
    }
}
