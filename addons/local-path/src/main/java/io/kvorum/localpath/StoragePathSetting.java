package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.volume.LocalPathConfig;
import io.kvorum.client.volume.VolumeAnnotations;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One server's {@code --default-local-storage-path}, which the ConfigMap follows unless an administrator has edited it. If the servers
 * differ, the last one that started with the flag wins. A server without the flag undoes only its own change. Thread-safe.
 *
 * @param node this server's node
 * @param isSet false if the path is the default in the data directory
 */
public record StoragePathSetting(String node, String path, boolean isSet) {
    /** The field manager of the servers' own writes. */
    public static final String MANAGER = "k3s-supervisor";

    /** The annotation with the server whose flag the ConfigMap follows. */
    private static final String SET_BY = "kvorum.io/storage-path-set-by";

    /** Keeps the paths of existing volumes among the storage paths, so that they can be backed up and deleted. */
    private static final String PREVIOUS = "previousPaths";

    private static final String NODES = "nodePathMap";

    /** Call it at the server's start. Returns false if the ConfigMap does not exist yet. */
    public boolean apply(ObjectApi api) {
        return api.change(ConfigMap.class, LocalPathConfig.KEY, this::follow).isPresent();
    }

    /** Describes why new volumes do not follow the setting; empty if they do. */
    public Optional<String> difference(ObjectApi api) {
        return api.find(ConfigMap.class, LocalPathConfig.KEY)
                .filter(config -> isSet || (VolumeAnnotations.of(config, SET_BY).isPresent() && isUnedited(config)))
                .map(config -> StoragePaths.defaults(json(config), path))
                .filter(paths -> !paths.equals(List.of(path)))
                .map(paths -> "--default-local-storage-path is %s, but the ConfigMap %s has %s"
                        .formatted(path, LocalPathConfig.KEY, paths));
    }

    private ConfigMap follow(ConfigMap config) {
        boolean wasSetHere = VolumeAnnotations.of(config, SET_BY).equals(Optional.of(node));
        if (!(isSet || wasSetHere) || !isUnedited(config)) {
            return config;
        }
        JsonNode before = json(config);
        ObjectNode after = StoragePaths.withDefault(path);
        var updated = new ConfigMapBuilder(config);
        if (!after.path(NODES).equals(before.path(NODES))) {
            ArrayNode previous = after.putArray(PREVIOUS);
            Stream.concat(Stream.of(before.path(PREVIOUS)), before.findValues("paths").stream())
                    .flatMap(JsonNode::valueStream)
                    .filter(each -> !each.asString("").equals(path))
                    .distinct()
                    .forEach(previous::add);
            updated.addToData(LocalPathConfig.FILE, after.toPrettyString());
        }
        var metadata = updated.editMetadata();
        return (isSet ? metadata.addToAnnotations(SET_BY, node) : metadata.removeFromAnnotations(SET_BY))
                .endMetadata()
                .build();
    }

    /** The content counts too, because {@link MovedStoragePath} becomes the manager of an edited file. */
    private static boolean isUnedited(ConfigMap config) {
        JsonNode json = json(config);
        return isManagedByServers(config)
                && Set.of(NODES, PREVIOUS).containsAll(json.propertyNames())
                && !json.path(NODES).isEmpty()
                && json.path(NODES).valueStream().allMatch(entry -> isGenerated(entry, config));
    }

    private static boolean isGenerated(JsonNode entry, ConfigMap config) {
        String name = entry.path("node").asString("");
        String origin = name + ":" + entry.path("paths").path(0).asString("");
        return entry.path("paths").size() == 1
                && (name.equals(StoragePaths.OTHER_NODES)
                        || VolumeAnnotations.of(config, MovedStoragePath.ORIGIN).equals(Optional.of(origin)));
    }

    /** Returns true if a server or K3s's packaged manifest has written the file last. */
    private static boolean isManagedByServers(ConfigMap config) {
        boolean isOfK3s = VolumeAnnotations.of(config, "objectset.rio.cattle.io/owner-name")
                .equals(Optional.of(LocalStorage.NAME));
        List<String> managers = Json.of(config)
                .at("/metadata/managedFields")
                .valueStream()
                .filter(entry -> entry.at("/fieldsV1/f:data").has("f:" + LocalPathConfig.FILE))
                .map(entry -> entry.path("manager").asString(""))
                .toList();
        return !managers.isEmpty()
                && managers.stream().allMatch(name -> name.equals(MANAGER) || (isOfK3s && name.startsWith("deploy@")));
    }

    private static JsonNode json(ConfigMap config) {
        try {
            return LocalPathConfig.parse(config);
        } catch (IllegalStateException invalid) {
            return Json.object(); // the provisioner reports it on each claim
        }
    }
}
