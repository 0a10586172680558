package io.kvorum.cli.site;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.status.StatusClient;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The flags that select a running server. */
final class ServerFlags {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Option(
            names = {"--data-dir", "-d"},
            paramLabel = "DIR",
            defaultValue = NodeSettings.DATA_DIR,
            description = "Data directory.")
    private Path dataDir;

    @Option(
            names = {"--server", "-s"},
            paramLabel = "URL",
            defaultValue = "https://127.0.0.1:6443",
            description = "URL of the server.")
    private URI server;

    <T> T send(ServerRequest request, Class<T> type) {
        return new StatusClient(dataDir, server).send(request, LIMIT, type);
    }
}
