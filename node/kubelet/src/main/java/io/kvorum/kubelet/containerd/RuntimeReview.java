package io.kvorum.kubelet.containerd;

import io.kvorum.kubelet.config.NodePaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the runtime settings that a node does not apply because of the files in its data directory. Stateless; writes nothing. */
public final class RuntimeReview {
    private RuntimeReview() {}

    /**
     * Returns the reason for each such setting, by the name of its flag or template.
     *
     * @param endpoint a valid {@code --container-runtime-endpoint}, or empty
     */
    public static SortedMap<String, String> unapplied(Path dataDir, String snapshotter, String endpoint) {
        NodePaths paths = NodePaths.under(dataDir);
        SortedMap<String, String> reasons = new TreeMap<>();
        if (new RuntimeEndpoints(RuntimeEndpoints.socket(endpoint), Optional.empty()).isPostponed(paths)) {
            reasons.put(
                    "container-runtime-endpoint",
                    "the embedded containerd has this node's images and pods; to switch, run k3s-killall.sh and delete "
                            + paths.containerdRoot());
        }
        try {
            ContainerdTemplate template = ContainerdTemplate.select(paths, version(paths));
            reasons.putAll(template.ignored());
            var defaults = new ContainerDefaults(ContainerDefaults.USUAL.runtime(), snapshotter);
            if (!defaults.withFallback(template).equals(defaults)) {
                reasons.put(
                        "snapshotter",
                        "stargz is not built into containerd, so the node uses overlayfs and pulls whole images");
            }
        } catch (ContainerdUnavailable unreadable) {
            reasons.put("config.toml.tmpl", String.valueOf(unreadable.getMessage()));
        }
        return reasons;
    }

    /** Assumes containerd 2 until the node has selected a binary. Only a template of version 3 depends on the result. */
    private static ContainerdVersion version(NodePaths paths) {
        return Optional.of(paths.programs().resolve("containerd"))
                .filter(_ -> Files.exists(paths.containerdConfig().resolveSibling(ContainerdTemplate.VERSION_3)))
                .flatMap(program -> ContainerdVersion.of(List.of(program.toString())))
                .orElse(new ContainerdVersion(2, 0));
    }
}
