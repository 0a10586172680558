package io.kvorum.serverconnection.balancer;

import io.kvorum.files.AtomicFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Stores the last known servers in K3s's file format, so that a node finds its cluster without the server that it joined through. */
public final class ServerList {
    private static final Logger LOG = LoggerFactory.getLogger(ServerList.class);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;
    private final String serverUrl;

    /** @param serverUrl the configured server address; a list saved for another address belongs to another cluster */
    public ServerList(Path file, String serverUrl) {
        this.file = file;
        this.serverUrl = serverUrl;
    }

    /** Empty if there is no usable list; the node then uses the configured server address. */
    public List<ServerAddress> read() {
        try {
            if (!Files.exists(file)) {
                return List.of();
            }
            JsonNode tree = JSON.readTree(Files.readAllBytes(file));
            if (!tree.path("ServerURL").asString("").equals(serverUrl)) {
                return List.of();
            }
            List<ServerAddress> addresses = new ArrayList<>();
            for (JsonNode address : tree.path("ServerAddresses")) {
                addresses.add(ServerAddress.parse(address.asString("")));
            }
            return List.copyOf(addresses);
        } catch (IOException | JacksonException | IllegalArgumentException damaged) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("why", damaged.getMessage())
                    .log("failed to read the saved server list, using the configured server address");
            return List.of();
        }
    }

    /** Saves the server list. A failure is only logged as a warning, because the list stays in memory until the process exits. */
    void write(List<ServerAddress> addresses) {
        ObjectNode tree = JSON.createObjectNode().put("ServerURL", serverUrl);
        ArrayNode list = tree.putArray("ServerAddresses");
        addresses.forEach(address -> list.add(address.authority()));
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            AtomicFile.write(file, JSON.writerWithDefaultPrettyPrinter().writeValueAsString(tree), "rw-r--r--");
        } catch (IOException | UncheckedIOException rejected) {
            LOG.atWarn()
                    .addKeyValue("file", file)
                    .addKeyValue("why", rejected.toString())
                    .log("failed to save the server list");
        }
    }
}
