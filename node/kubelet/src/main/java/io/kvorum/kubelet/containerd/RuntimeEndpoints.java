package io.kvorum.kubelet.containerd;

import io.kvorum.kubelet.config.NodePaths;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The sockets of an external container runtime and image service.
 *
 * @param runtime empty for the embedded containerd
 * @param images empty for the runtime's own image service
 */
public record RuntimeEndpoints(Optional<Path> runtime, Optional<Path> images) {
    public static final RuntimeEndpoints EMBEDDED = new RuntimeEndpoints(Optional.empty(), Optional.empty());

    /**
     * Parses an endpoint; empty for an empty string.
     *
     * @throws IllegalArgumentException if it does not name a Unix socket
     */
    public static Optional<Path> socket(String endpoint) {
        String path = endpoint.replaceFirst("^unix:(//)?", "");
        if (!endpoint.isEmpty() && !path.startsWith("/")) {
            throw new IllegalArgumentException(
                    "the endpoint must be a Unix socket, such as unix:///run/containerd/containerd.sock");
        }
        return endpoint.isEmpty() ? Optional.empty() : Optional.of(Path.of(path.replaceFirst("^/var/run/", "/run/")));
    }

    /** @throws IllegalArgumentException if the socket does not exist, because the node could then start no container */
    public static void checkImageService(String endpoint) {
        if (socket(endpoint).filter(Files::notExists).isPresent()) {
            throw new IllegalArgumentException("the socket does not exist; start the image service before the node");
        }
    }

    /** Returns the endpoints that the node uses. */
    public RuntimeEndpoints effective(NodePaths paths) {
        return isPostponed(paths) ? EMBEDDED : new RuntimeEndpoints(external(paths), images);
    }

    /**
     * Returns true if the node must keep the embedded containerd, because that has its images or containers. The external runtime
     * has not run this node's pods, so it may not work, and it would start a second copy of each pod.
     */
    boolean isPostponed(NodePaths paths) {
        if (external(paths).isEmpty()) {
            return false;
        }
        String[] containers = paths.containerdRun()
                .resolve(OrphanedContainers.BUNDLES)
                .toFile()
                .list();
        return Files.exists(paths.containerdRoot().resolve(ImageArchives.RECORD))
                || (containers != null && containers.length > 0);
    }

    private Optional<Path> external(NodePaths paths) {
        return runtime.filter(socket -> !socket.equals(paths.containerdSocket()));
    }
}
