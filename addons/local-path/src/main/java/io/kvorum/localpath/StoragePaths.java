package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.volume.LocalPathConfig;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** The storage paths of each node, read from the user-editable ConfigMap. Thread-safe. */
final class StoragePaths {
    static final ObjectKey CONFIG = LocalPathConfig.KEY;
    static final String OTHER_NODES = "DEFAULT_PATH_FOR_NON_LISTED_NODES";
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final ObjectApi api;
    private final String preset;

    /** @param preset the storage path if the ConfigMap sets none */
    StoragePaths(ObjectApi api, String preset) {
        this.api = api;
        this.preset = preset;
    }

    /**
     * The directory that all nodes share, such as an NFS mount, if the class uses one.
     *
     * @throws IllegalStateException if the ConfigMap is invalid
     */
    Optional<String> shared(StorageClass storageClass) {
        JsonNode config = config(storageClass);
        String path = field(config, "sharedFileSystemPath").asString("");
        if (!path.isEmpty() && !field(config, "nodePathMap").isEmpty()) {
            throw new IllegalStateException(
                    "the ConfigMap %s has both nodePathMap and sharedFileSystemPath; leave one empty"
                            .formatted(CONFIG));
        }
        return path.isEmpty() ? Optional.empty() : Optional.of(absolute(path));
    }

    /**
     * Returns the storage path that the StorageClass names, or else one of the node's storage paths. The same volume always gets the
     * same path.
     *
     * @throws IllegalStateException if the node has no storage paths, or the ConfigMap is invalid
     */
    String of(String node, String volume, StorageClass storageClass) {
        JsonNode map = field(config(storageClass), "nodePathMap");
        List<String> directories = ofNode(map, node).orElse(List.of(preset)).stream()
                .map(StoragePaths::absolute)
                .toList();
        if (directories.isEmpty()) {
            throw new IllegalStateException(
                    "node \"%s\" has no storage paths in the ConfigMap %s".formatted(node, CONFIG));
        }
        Optional<String> wanted = Optional.ofNullable(storageClass.getParameters())
                .flatMap(parameters -> Optional.ofNullable(parameters.get("nodePath")))
                .map(StoragePaths::absolute);
        if (wanted.isPresent() && !directories.contains(wanted.get())) {
            throw new IllegalStateException(
                    "the StorageClass requires the path %s, but the ConfigMap %s lists %s for node \"%s\""
                            .formatted(wanted.get(), CONFIG, directories, node));
        }
        return wanted.orElse(directories.get(Math.floorMod(volume.hashCode(), directories.size())));
    }

    /**
     * Locates an existing volume.
     *
     * @throws IllegalStateException if its directory is not named after the volume and is outside all storage paths
     */
    VolumeDirectory placeOf(String path) {
        int slash = path.lastIndexOf('/');
        VolumeDirectory itself =
                new VolumeDirectory(slash == 0 ? "/" : path.substring(0, slash), path.substring(slash + 1));
        return itself.isNamedAfterVolume()
                ? itself
                : Stream.concat(Stream.of(preset), listed().stream())
                        .filter(root -> path.startsWith(root + "/"))
                        .max(Comparator.comparingInt(String::length))
                        .map(root -> new VolumeDirectory(root, path.substring(root.length() + 1)))
                        .orElseThrow(() -> new IllegalStateException(
                                "%s is outside the storage paths; add its path to the ConfigMap %s again, or delete it manually"
                                        .formatted(path, CONFIG)));
    }

    /** Records the default path in the ConfigMap if a request uses it, because kubelets accept only the paths in there. */
    void publishIfDefault(String root) {
        if (root.equals(preset) && !listed().contains(preset) && !api.createIfAbsent(first())) {
            api.change(
                    ConfigMap.class,
                    CONFIG,
                    live -> new ConfigMapBuilder(live)
                            .editMetadata()
                            .addToAnnotations(LocalPathConfig.DEFAULT_PATH, preset)
                            .endMetadata()
                            .build());
        }
    }

    private List<String> listed() {
        return api.find(ConfigMap.class, CONFIG).map(LocalPathConfig::paths).orElse(List.of());
    }

    private JsonNode config() {
        return api.find(ConfigMap.class, CONFIG).map(LocalPathConfig::parse).orElseGet(JSON::createObjectNode);
    }

    /** The configuration for this class, or else the default one. */
    private JsonNode config(StorageClass storageClass) {
        JsonNode config = config();
        JsonNode ofClass = field(config, "storageClassConfigs")
                .path(storageClass.getMetadata().getName());
        return ofClass.isObject() ? ofClass : config;
    }

    /**
     * Returns a field of the object, ignoring the case of its name, as K3s's provisioner does. That provisioner's documentation spells
     * some fields in two ways.
     */
    private static JsonNode field(JsonNode object, String name) {
        return object.properties().stream()
                .filter(each -> each.getKey().equalsIgnoreCase(name))
                .findFirst()
                .map(Map.Entry::getValue)
                .orElseGet(MissingNode::getInstance);
    }

    private static String absolute(String path) {
        if (!path.startsWith("/") || path.equals("/")) {
            throw new IllegalStateException(
                    "invalid storage path \"%s\"; use an absolute path in the ConfigMap %s".formatted(path, CONFIG));
        }
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    /** Returns the paths that a {@code nodePathMap} sets for the node. */
    static Optional<List<String>> ofNode(JsonNode map, String node) {
        return paths(map, node).or(() -> paths(map, OTHER_NODES));
    }

    private static Optional<List<String>> paths(JsonNode map, String node) {
        for (JsonNode entry : map) {
            if (field(entry, "node").asString("").equals(node)) {
                List<String> paths = new ArrayList<>();
                field(entry, "paths").forEach(path -> paths.add(path.asString("")));
                return Optional.of(paths);
            }
        }
        return Optional.empty();
    }

    /** Returns the paths for new volumes on nodes without their own entry. */
    static List<String> defaults(JsonNode config, String preset) {
        String shared = field(config, "sharedFileSystemPath").asString("");
        List<String> paths = shared.isEmpty()
                ? paths(field(config, "nodePathMap"), OTHER_NODES).orElse(List.of(preset))
                : List.of(shared);
        return paths.stream().map(path -> path.replaceFirst("/$", "")).toList();
    }

    /** Returns a configuration with one path for all nodes. */
    static ObjectNode withDefault(String path) {
        ObjectNode config = JSON.createObjectNode();
        config.putArray("nodePathMap")
                .addObject()
                .put("node", OTHER_NODES)
                .putArray("paths")
                .add(path);
        return config;
    }

    /** K3s's initial ConfigMap. */
    ConfigMap first() {
        return new ConfigMapBuilder()
                .withNewMetadata()
                .withNamespace(CONFIG.namespace())
                .withName(CONFIG.name())
                .endMetadata()
                .addToData(LocalPathConfig.FILE, withDefault(preset).toPrettyString())
                .build();
    }
}
