package io.kvorum.status.doctor.probe;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.status.doctor.facts.LocalNode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the last known servers from this node's data directory. Stateless. */
public final class KnownServers {
    private static final String AGENT_FILE = "agent/etc/k3s-agent-load-balancer.json";

    private KnownServers() {}

    /** Returns the URL that an agent joined through. */
    public static Optional<String> joinUrl(Path dataDir) {
        return Optional.of(agentFile(dataDir).path("ServerURL").asString("")).filter(url -> !url.isEmpty());
    }

    /**
     * Returns the URLs of the other servers. A server stores these URLs with the default port, so the other servers are assumed to use
     * the same port as this one.
     */
    static List<URI> of(LocalNode local) {
        Path dataDir = local.host().dataDir();
        LocalNode.Server server = local.server();
        if (server == null) {
            return agentFile(dataDir)
                    .path("ServerAddresses")
                    .valueStream()
                    .flatMap(each -> url("https://" + each.asString("")).stream())
                    .toList();
        }
        return text(NodeFile.KNOWN_SERVERS.in(dataDir))
                .lines()
                .flatMap(line -> url(line).stream())
                .map(url ->
                        ClusterClient.url(ClusterClient.host(url), server.url().getPort()))
                .toList();
    }

    private static Optional<URI> url(String text) {
        try {
            return Optional.of(URI.create(text)).filter(url -> url.getHost() != null && url.getPort() > 0);
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static JsonNode agentFile(Path dataDir) {
        try {
            return JsonMapper.shared().readTree(text(dataDir.resolve(AGENT_FILE)));
        } catch (tools.jackson.core.JacksonException e) {
            return JsonMapper.shared().missingNode();
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return "";
        }
    }
}
