package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.kvorum.client.volume.LocalPathConfig;
import io.kvorum.client.volume.VolumeAnnotations;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * Lets the storage path follow a moved data directory. The ConfigMap records the server from whose data directory the path was derived.
 * After a move, that server's node gets its own entry, and other nodes keep their path. Thread-safe.
 *
 * @param node this server's node
 * @param path this server's default storage path
 */
record MovedStoragePath(String node, String path) {
    /** The annotation with {@code NODE:PATH}. */
    static final String ORIGIN = "kvorum.io/storage-path-origin";

    ConfigMap update(ConfigMap config) {
        if (!isInDataDirectory(path)) {
            return config;
        }
        ConfigMapBuilder updated = new ConfigMapBuilder(config)
                .editMetadata()
                .addToAnnotations(ORIGIN, node + ":" + path)
                .endMetadata();
        Optional<String> origin = VolumeAnnotations.of(config, ORIGIN);
        if (origin.isEmpty()) {
            return updated.build();
        }
        return origin.filter(text -> text.startsWith(node + ":"))
                .map(text -> text.substring(node.length() + 1))
                .filter(previous -> !previous.equals(path))
                .flatMap(previous -> replace(LocalPathConfig.parse(config), previous))
                .map(json -> updated.addToData(LocalPathConfig.FILE, json).build())
                .orElse(config);
    }

    private static boolean isInDataDirectory(String path) {
        return path.endsWith("/storage") && Files.isDirectory(Path.of(path).resolveSibling("server/tls"));
    }

    /** Returns the new configuration; empty if an administrator has chosen other paths for this node. */
    private Optional<String> replace(JsonNode config, String previous) {
        if (!(config.path("nodePathMap") instanceof ArrayNode entries)
                || !StoragePaths.ofNode(entries, node).equals(Optional.of(List.of(previous)))) {
            return Optional.empty();
        }
        entries.removeIf(entry -> entry.path("node").asString("").equals(node));
        entries.addObject().put("node", node).putArray("paths").add(path);
        return Optional.of(config.toPrettyString());
    }
}
