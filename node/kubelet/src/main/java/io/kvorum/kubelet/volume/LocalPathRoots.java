package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.volume.LocalPathConfig;
import io.kvorum.files.DataMount;
import io.kvorum.replication.VolumePaths;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The storage paths in which this kubelet manages volume directories. Thread-safe.
 *
 * @param standard the storage path in the data directory, which needs no configuration
 * @param config reads the provisioner's ConfigMap from the API server
 */
public record LocalPathRoots(Path standard, Supplier<Optional<ConfigMap>> config) {
    /** Matches {@code pvc-UID_NAMESPACE_CLAIM}, the name that only the provisioner gives to directories. */
    private static final Pattern PROVISIONED =
            Pattern.compile("pvc-\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}_[a-z0-9-]+_[a-z0-9.-]+");

    /**
     * Checks that the directory's root is a storage path. A provisioned volume can also be resized and deleted after its path was
     * removed from the ConfigMap.
     *
     * @throws IllegalArgumentException if the directory is not allowed
     * @throws IOException if the ConfigMap cannot be read, or the path's disk is not mounted
     */
    public void require(LocalPathDirectory directory, boolean isNew) throws IOException {
        Path root = directory.root();
        boolean isProvisioned = !isNew
                && PROVISIONED
                        .matcher(root.relativize(directory.path()).toString())
                        .matches();
        if (!isProvisioned && !root.equals(standard) && !isConfigured(root)) {
            throw new IllegalArgumentException(
                    "%s is not a storage path; add it to the ConfigMap %s".formatted(root, LocalPathConfig.KEY));
        }
        DataMount.OF_HOST.require(root);
    }

    /** Finds the storage path of a volume's directory, and rejects symbolic links below that path. */
    public LocalPathDirectory locate(Path path) throws IOException {
        return locate(path, Duration.ofSeconds(45));
    }

    /** @param mountTimeout how long to wait until a replicated volume is mounted on this node */
    public LocalPathDirectory locate(Path path, Duration mountTimeout) throws IOException {
        if (path.startsWith(VolumePaths.LINKS)) {
            ReplicatedMounts.await(path, mountTimeout);
            Path mount = Files.readSymbolicLink(Objects.requireNonNull(path.getParent()));
            return LocalPathDirectory.below(
                    mount.toString(), mount.resolve(VolumePaths.DATA).toString());
        }
        Path root = path.getParent();
        if (path.startsWith(standard)) {
            root = standard;
        } else {
            while (root != null && !isConfigured(root)) {
                root = root.getParent();
            }
        }
        if (root == null
                && PROVISIONED.matcher(String.valueOf(path.getFileName())).matches()) {
            root = path.getParent();
        }
        if (root == null) {
            throw new IOException(
                    "%s is not in a storage path; add that to the ConfigMap %s".formatted(path, LocalPathConfig.KEY));
        }
        DataMount.OF_HOST.require(root);
        LocalPathDirectory directory = LocalPathDirectory.below(root.toString(), path.toString());
        new LocalPathDirectory(root, path.resolve("content")).requireNoLinks();
        return directory;
    }

    private boolean isConfigured(Path root) throws IOException {
        return configured().contains(root);
    }

    public List<Path> configured() throws IOException {
        try {
            return config.get().stream()
                    .flatMap(found -> LocalPathConfig.paths(found).stream())
                    .map(Path::of)
                    .toList();
        } catch (KubernetesClientException | IllegalStateException e) {
            throw new IOException("failed to read the storage paths: " + e.getMessage(), e);
        }
    }
}
