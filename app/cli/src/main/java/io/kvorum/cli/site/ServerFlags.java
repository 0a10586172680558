package io.kvorum.cli.site;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.http.client.ServerRequest;
import io.kvorum.status.StatusClient;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The flags that select a running server. */
public final class ServerFlags {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Option(
            names = {"--data-dir", "-d"},
            paramLabel = "DIR",
            defaultValue = NodeSettings.DATA_DIR,
            description = "Data directory (default: ${DEFAULT-VALUE})")
    private Path dataDir;

    /** This option ignores {@code K3S_URL}: that variable names the server that this server joined, which may be down. */
    @Option(
            names = {"--server", "-s"},
            paramLabel = "URL",
            defaultValue = "https://127.0.0.1:6443",
            description = "URL of the server (default: ${DEFAULT-VALUE})")
    private URI server;

    public Path serverDirectory() {
        return dataDir.resolve("server");
    }

    public URI url() {
        return server;
    }

    public StatusClient client() {
        return new StatusClient(dataDir, server);
    }

    <T> T send(ServerRequest request, Class<T> type) {
        return client().send(request, LIMIT, type);
    }
}
