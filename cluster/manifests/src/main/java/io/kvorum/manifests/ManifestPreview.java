package io.kvorum.manifests;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.node.ObjectNode;

/** A manifest as a server would read it, without a cluster. */
public record ManifestPreview(Path file, State state, List<ObjectNode> objects) {
    /** The server's handling of the file. */
    public enum State {
        APPLIED,
        /** K3s wrote it for a component that is built into Kvorum. */
        REPLACED,
        INVALID
    }

    /** @param disabled the values of {@code --disable} */
    public static List<ManifestPreview> of(Path manifests, Set<String> disabled) throws IOException {
        var directory = new ManifestDirectory(manifests, disabled, Duration.ZERO);
        List<ManifestPreview> previews = new ArrayList<>();
        for (Path path : directory.files()) {
            read(directory, path).ifPresent(previews::add);
        }
        return previews;
    }

    private static Optional<ManifestPreview> read(ManifestDirectory directory, Path path) {
        try {
            return directory
                    .read(path, Instant.EPOCH)
                    .map(file -> K3sManifests.contain(file)
                            ? new ManifestPreview(path, State.REPLACED, List.of())
                            : new ManifestPreview(path, State.APPLIED, ManifestObjects.of(file.documents())));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of(new ManifestPreview(path, State.INVALID, List.of())); // the reason may quote a Secret
        }
    }
}
