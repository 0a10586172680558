package io.kvorum.client.volume;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.kvorum.client.ObjectKey;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The ConfigMap of local-path storage, which the provisioner and the kubelets read. Pure. */
public final class LocalPathConfig {
    public static final ObjectKey KEY = new ObjectKey("kube-system", "local-path-config");
    public static final String FILE = "config.json";
    /** The annotation with the servers' {@code --default-local-storage-path}, if {@link #FILE} does not list that path. */
    public static final String DEFAULT_PATH = "kvorum.io/default-storage-path";

    private LocalPathConfig() {}

    /** @throws IllegalStateException if the file is not JSON */
    public static JsonNode parse(ConfigMap config) {
        try {
            return JsonMapper.shared()
                    .readTree(Optional.ofNullable(config.getData())
                            .map(data -> data.get(FILE))
                            .orElse("{}"));
        } catch (JacksonException e) {
            throw new IllegalStateException(
                    "%s in the ConfigMap %s is not JSON: %s".formatted(FILE, KEY, e.getOriginalMessage()), e);
        }
    }

    /** Returns the storage paths of all nodes and classes, without a final slash. */
    public static List<String> paths(ConfigMap config) {
        return Stream.concat(VolumeAnnotations.of(config, DEFAULT_PATH).stream(), strings(parse(config)))
                .filter(text -> text.startsWith("/") && text.length() > 1)
                .map(path -> path.replaceFirst("/$", ""))
                .toList();
    }

    private static Stream<String> strings(JsonNode value) {
        return value.isContainer()
                ? value.values().stream().flatMap(LocalPathConfig::strings)
                : Stream.of(value.asString(""));
    }
}
