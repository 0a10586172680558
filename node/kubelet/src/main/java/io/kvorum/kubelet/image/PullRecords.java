package io.kvorum.kubelet.image;

import io.kvorum.cri.runtime.AuthConfig;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.Directories;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Records on disk who may use an image that was pulled with a pod's credentials. An image without a record is available to all pods.
 * Thread-safe.
 *
 * <p>A record is a file named after the image ID, with one line per namespace and per hash of credentials that pulled the image. Pods of
 * those namespaces need neither the API server nor the registry to restart.
 */
public final class PullRecords {
    private static final String PENDING = "pending-";
    private static final int MAX_LINES = 1000;

    private record Pull(String image, String namespace) {}

    private final List<Pull> running = new ArrayList<>();
    private final Path directory;
    private final Function<String, Optional<String>> imageIds;
    private boolean isRecovered;

    /** @param imageIds finds the ID of an image on this node by its name or ID */
    public PullRecords(Path directory, Function<String, Optional<String>> imageIds) {
        this.directory = directory;
        this.imageIds = imageIds;
    }

    /**
     * Returns true if a pod of this namespace may use the image.
     *
     * @param credentials the pod's credentials; read only if the namespace has not pulled the image. If they have pulled it, the
     *     namespace is recorded, so that other nodes can copy the image for it.
     */
    boolean allows(String imageId, String namespace, Supplier<List<AuthConfig>> credentials) {
        if (allows(imageId, namespace)) {
            return true;
        }
        List<String> lines = grants(imageId).orElse(List.of());
        boolean hasPulled =
                credentials.get().stream().map(PullRecords::credentialLine).anyMatch(lines::contains);
        if (hasPulled) {
            copiedFor(imageId, namespace, true);
        }
        return hasPulled;
    }

    public boolean allows(String imageId, String namespace) {
        return grants(imageId)
                .map(lines -> lines.contains(namespaceLine(namespace)))
                .orElse(true);
    }

    public boolean isPrivate(String imageId) {
        return grants(imageId).isPresent();
    }

    /** Like {@link #pulledWith}, for a private image that another node has given to this namespace. */
    public synchronized void copiedFor(String imageId, String namespace, boolean wasPresent) {
        if (!wasPresent || Files.exists(record(imageId))) {
            grant(imageId, List.of(namespaceLine(namespace)));
        }
    }

    private synchronized Optional<List<String>> grants(String imageId) {
        recover();
        return read(record(imageId)).or(() -> grantsOfRunningPulls(imageId));
    }

    /**
     * Returns the record lines for the namespaces that are currently pulling this image. The runtime already has an image before the
     * pull returns and the record is written.
     */
    private Optional<List<String>> grantsOfRunningPulls(String imageId) {
        List<String> lines = running.stream()
                .filter(pull -> imageIds.apply(pull.image()).equals(Optional.of(imageId)))
                .map(pull -> namespaceLine(pull.namespace()))
                .toList();
        return lines.isEmpty() ? Optional.empty() : Optional.of(lines);
    }

    /**
     * Records a pending pull. Call it before a new image is pulled with credentials, so that a crash does not leave the image without a
     * record.
     */
    public synchronized void begin(String image, String namespace) {
        recover();
        write(pending(image, namespace), List.of(image, namespace));
        running.add(new Pull(image, namespace));
    }

    public synchronized void end(String image, String namespace) {
        running.remove(new Pull(image, namespace));
        delete(pending(image, namespace));
    }

    /**
     * Records that a namespace pulled the image with these credentials.
     *
     * @param wasPresent whether this image ID was on the node before the pull; if so, an image without a record stays available to all
     *     pods
     */
    synchronized void pulledWith(AuthConfig credentials, String imageId, String namespace, boolean wasPresent) {
        if (!wasPresent || Files.exists(record(imageId))) {
            grant(imageId, List.of(namespaceLine(namespace), credentialLine(credentials)));
            names().stream()
                    .filter(name -> !name.startsWith(PENDING) && name.matches("[0-9a-f]{64}"))
                    .filter(name -> imageIds.apply("sha256:" + name).isEmpty())
                    .forEach(name -> delete(directory.resolve(name)));
        }
    }

    /** Makes the image available to all pods, because the registry served it without a pod's credentials. */
    synchronized void pulledByNode(String imageId) {
        delete(record(imageId));
    }

    private void grant(String imageId, List<String> added) {
        List<String> lines = new ArrayList<>(read(record(imageId)).orElse(List.of()));
        lines.removeAll(added);
        lines.addAll(added);
        write(record(imageId), lines.subList(Math.max(0, lines.size() - MAX_LINES), lines.size()));
    }

    private void recover() {
        if (isRecovered) {
            return;
        }
        for (String name : names()) {
            if (name.startsWith(PENDING)) {
                read(directory.resolve(name))
                        .filter(lines -> lines.size() == 2)
                        .ifPresent(lines -> imageIds.apply(lines.getFirst())
                                .ifPresent(id -> grant(id, List.of(namespaceLine(lines.getLast())))));
                delete(directory.resolve(name));
            }
        }
        isRecovered = true;
    }

    private static String namespaceLine(String namespace) {
        return "namespace " + namespace;
    }

    private static String credentialLine(AuthConfig credentials) {
        return "credentials " + Sha256.hex(credentials.getUsername() + ":" + credentials.getPassword());
    }

    private Path record(String imageId) {
        return directory.resolve(imageId.substring(imageId.indexOf(':') + 1));
    }

    private Path pending(String image, String namespace) {
        return directory.resolve(PENDING + Sha256.hex(namespace + "/" + image));
    }

    private List<String> names() {
        try {
            return Files.isDirectory(directory) ? Directories.names(directory) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Optional<List<String>> read(Path file) {
        try {
            // Any bytes decode, so a damaged line only loses its grant.
            return Optional.of(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(Path file, List<String> lines) {
        AtomicFile.write(file, String.join("\n", lines) + "\n", "rw-------");
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
