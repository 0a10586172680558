package io.kvorum.restic;

import io.kvorum.http.Exchange;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.PlainHttpServer;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/**
 * Serves one repository to one restic process, with restic's REST protocol on a loopback port and a random password. It records why the
 * files are unavailable, because restic would retry for 15 minutes and report only a status code. Thread-safe.
 */
final class RestGateway implements AutoCloseable {
    private static final Pattern PATH = Pattern.compile("/(data|index|keys|locks|snapshots)/([0-9a-f]{64})?");
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d{1,9})-(\\d{1,9})?");
    /** With restic's backoff, the attempts for one file span about a minute. */
    private static final int MAX_ATTEMPTS = 7;

    private final LockTracker files;
    private final String password = UUID.randomUUID().toString();
    private final PlainHttpServer server;
    private final Map<String, Integer> failedAttempts = new ConcurrentHashMap<>();
    private volatile @Nullable BackupFailed failure;

    RestGateway(RepositoryFiles files) {
        this.files = new LockTracker(files);
        var config = new HttpConfig(
                List.of(new InetSocketAddress("127.0.0.1", 0)),
                0,
                8192,
                Duration.ofSeconds(90),
                256,
                Integer.MAX_VALUE);
        this.server = new PlainHttpServer(config, this::handle);
        server.start();
    }

    /** Returns the repository's location with the password, which restic omits from its messages. */
    String repository() {
        return "rest:http://restic:%s@127.0.0.1:%d/"
                .formatted(password, server.addresses().getFirst().getPort());
    }

    /** @throws BackupFailed if restic cannot succeed any more */
    void requireAvailable() {
        BackupFailed known = failure;
        if (known != null) {
            throw known;
        }
    }

    private void handle(Exchange exchange) throws IOException {
        String expected =
                "Basic " + Base64.getEncoder().encodeToString(("restic:" + password).getBytes(StandardCharsets.UTF_8));
        if (!MessageDigest.isEqual(
                Sha256.of(expected),
                Sha256.of(exchange.requestHeaders().first("Authorization").orElse("")))) {
            exchange.respond(401).close();
            return;
        }
        String request = exchange.method() + exchange.path();
        try {
            serve(exchange);
            failedAttempts.remove(request);
        } catch (NoSuchFileException e) {
            FileEndpoint.reject(exchange, 404, e);
        } catch (IOException | RuntimeException e) {
            if (e instanceof RuntimeException || failedAttempts.merge(request, 1, Integer::sum) >= MAX_ATTEMPTS) {
                failure = new BackupFailed(BackupFailed.describe(e), e);
            }
            FileEndpoint.reject(exchange, 502, e);
        }
    }

    private void serve(Exchange exchange) throws IOException {
        Matcher path = PATH.matcher(exchange.path());
        if (exchange.path().equals("/config")) {
            serveFile(exchange, "config");
        } else if (!path.matches()) {
            // The request that creates a repository has nothing to do, because writes create their directories.
            exchange.respond(exchange.path().equals("/") ? 200 : 404).close();
        } else if (path.group(2) == null) {
            exchange.respond(
                    200,
                    "application/vnd.x.restic.rest.v2",
                    JsonMapper.shared().writeValueAsBytes(files.list(path.group(1))));
        } else {
            serveFile(exchange, RepositoryFiles.nameOf(path.group(1), path.group(2)));
        }
    }

    private void serveFile(Exchange exchange, String name) throws IOException {
        switch (exchange.method()) {
            case "GET" -> files.read(name, span(exchange), FileEndpoint.sink(exchange));
            case "HEAD" ->
                exchange.responseHeaders()
                        .set(
                                "Content-Length",
                                Long.toString(files.size(name).orElseThrow(() -> new NoSuchFileException(name))));
            case "POST" -> FileEndpoint.receive(exchange, files, name);
            case "DELETE" -> files.delete(name);
            default -> throw new BackupFailed("restic sent an unknown request");
        }
        if (!exchange.isCommitted()) {
            exchange.respond(200).close();
        }
    }

    private static RepositoryFiles.Span span(Exchange exchange) {
        Matcher range = RANGE.matcher(exchange.requestHeaders().first("Range").orElse(""));
        if (!range.matches()) {
            return RepositoryFiles.Span.ALL;
        }
        long offset = Long.parseLong(range.group(1));
        return new RepositoryFiles.Span(
                offset,
                range.group(2) == null ? RepositoryFiles.MAX_FILE_BYTES : Long.parseLong(range.group(2)) - offset + 1);
    }

    /** Also removes the locks that a killed restic has left. */
    @Override
    public void close() {
        server.close();
        files.removeOwnLocks();
    }
}
