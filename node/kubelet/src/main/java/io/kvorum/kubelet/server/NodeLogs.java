package io.kvorum.kubelet.server;

import io.kvorum.http.Exchange;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Serves the host's log files and directory listings under {@code /logs/}. Thread-safe. */
final class NodeLogs {
    private final Path root;

    NodeLogs(Path root) {
        this.root = root;
    }

    void serve(Exchange exchange) throws IOException {
        Optional<Path> found = find(exchange.path().replaceFirst("^/logs/?", ""));
        if (found.isEmpty()) {
            exchange.respond(404, "text/plain; charset=utf-8", "404 page not found".getBytes(StandardCharsets.UTF_8));
        } else if (Files.isDirectory(found.get())) {
            exchange.respond(
                    200, "text/html; charset=utf-8", listing(found.get()).getBytes(StandardCharsets.UTF_8));
        } else {
            exchange.responseHeaders().set("Content-Type", "text/plain; charset=utf-8");
            try (OutputStream out = exchange.respond(200)) {
                Files.copy(found.get(), out);
            }
        }
    }

    /** Empty if the path does not exist, is neither a file nor a directory, or resolves to outside the log directory. */
    Optional<Path> find(String path) {
        try {
            Path real = root.resolve(path).toRealPath();
            boolean isServed =
                    real.startsWith(root.toRealPath()) && (Files.isDirectory(real) || Files.isRegularFile(real));
            return isServed ? Optional.of(real) : Optional.empty();
        } catch (IOException | IllegalArgumentException notThere) {
            return Optional.empty();
        }
    }

    static String listing(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<String> names = files.map(file -> file.getFileName() + (Files.isDirectory(file) ? "/" : ""))
                    .sorted()
                    .toList();
            return names.stream()
                    .map(NodeLogs::escaped)
                    .map(name -> "<a href=\"./%s\">%s</a>%n".formatted(name, name))
                    .collect(Collectors.joining("", "<pre>\n", "</pre>\n"));
        }
    }

    private static String escaped(String name) {
        return name.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
    }
}
