package io.kvorum.manifests;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The objects of all files in the manifests directory. Stateless. */
record DirectoryObjects(ManifestDirectory directory, ManifestApi cluster, InstantSource clock) {
    /**
     * Reads all files and returns the identities of their objects.
     *
     * @return the identities (see {@link ApiPaths.Resource#identity}); empty while a file is being written
     * @throws IOException if a file cannot be read, because it could contain any object
     */
    Optional<Set<String>> identities() throws IOException {
        var paths = new ApiPaths(cluster);
        Set<String> identities = new HashSet<>();
        for (Path path : directory.files()) {
            Optional<ManifestFile> file = read(path);
            if (file.isEmpty()) {
                return Optional.empty();
            }
            identities.addAll(paths.identities(objects(file.get())));
        }
        return Optional.of(identities);
    }

    private Optional<ManifestFile> read(Path path) throws IOException {
        try {
            return directory.read(path, clock.instant());
        } catch (IOException e) {
            throw unreadable(path, e);
        }
    }

    /** Returns true if the document is a Kubernetes manifest, and false for other YAML, such as chart values or Kustomize files. */
    private static boolean isManifest(JsonNode document) {
        return (document.has("apiVersion") || document.has("kind"))
                && !document.path("kind").asString("").equals("Kustomization");
    }

    private static List<ObjectNode> objects(ManifestFile file) throws IOException {
        try {
            List<JsonNode> documents = file.documents();
            return documents.stream().anyMatch(DirectoryObjects::isManifest)
                    ? ManifestObjects.of(documents)
                    : List.of();
        } catch (RuntimeException e) {
            throw unreadable(file.path(), e);
        }
    }

    private static IOException unreadable(Path file, Exception cause) {
        return new IOException(
                "removed objects are not pruned yet: they may have moved to %s, which cannot be read: %s"
                        .formatted(file, cause.getMessage()),
                cause);
    }
}
