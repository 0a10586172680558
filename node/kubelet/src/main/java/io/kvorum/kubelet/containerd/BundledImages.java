package io.kvorum.kubelet.containerd;

import io.kvorum.files.Directories;
import io.kvorum.process.Command;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The distribution's image archives. Those of Kvorum's components are imported under the names that they contain. Traefik's is a stand-in
 * for hosts without a registry, and is imported under a name of its own, so that it never hides the real image. Thread-safe.
 */
final class BundledImages {
    /** Is older than the image that it stands for, and is imported on demand. */
    private static final String TRAEFIK = "traefik.tar";

    /** Its registry cannot exist, so no pull can replace it. */
    private static final String STAND_IN = "stand-in.invalid/traefik:bundled";

    private static final List<String> COMPONENTS = List.of("pause.tar", "k3s.tar");
    /** The third entry of every archive that Kvorum's build creates. */
    private static final String BUILD_MARKER = "mkimage-layers";

    private static final int MARKER_SEARCH_BYTES = 8192;
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path directory;
    private final Function<Path, Set<String>> nameReader;
    private final Map<Path, Set<String>> names = new ConcurrentHashMap<>();

    /** @param nameReader returns an empty set if it fails */
    BundledImages(Path directory, Function<Path, Set<String>> nameReader) {
        this.directory = directory;
        this.nameReader = nameReader;
    }

    /** The archives that every node imports at startup. */
    List<Path> atStartup() {
        return COMPONENTS.stream()
                .map(directory::resolve)
                .filter(Files::isRegularFile)
                .toList();
    }

    /** The directory of the archives that few nodes need. */
    Path onDemand() {
        return directory.resolve("on-demand");
    }

    /** The image names in one of these archives. */
    Set<String> namesIn(Path archive) {
        Set<String> known = names.getOrDefault(archive, Set.of());
        if (known.isEmpty()) {
            known = nameReader.apply(archive);
            names.put(archive, known);
        }
        return known;
    }

    /** The names that an import of one of these archives creates. */
    Set<String> importedNames(Path archive) {
        return standInName(archive).map(Set::of).orElseGet(() -> namesIn(archive));
    }

    /** Returns the name of the stand-in for an image, given its full name. */
    Optional<String> standInFor(String image) {
        return Optional.of(onDemand().resolve(TRAEFIK))
                .filter(_ -> image.contains("traefik"))
                .flatMap(archive ->
                        standInName(archive).filter(_ -> namesIn(archive).contains(image)));
    }

    /** The startup archives and the stand-in. */
    List<Path> importable() {
        return Stream.concat(
                        atStartup().stream(),
                        Stream.of(onDemand().resolve(TRAEFIK))
                                .filter(archive -> standInName(archive).isPresent()))
                .toList();
    }

    /** Returns the stand-in's name if this bundled archive contains it. A release can have the real image instead. */
    static Optional<String> standInName(Path archive) {
        return Optional.of(STAND_IN).filter(_ -> archive.endsWith(TRAEFIK) && isOwnBuild(archive));
    }

    private static boolean isOwnBuild(Path archive) {
        try (InputStream in = Files.newInputStream(archive)) {
            return new String(in.readNBytes(MARKER_SEARCH_BYTES), StandardCharsets.ISO_8859_1).contains(BUILD_MARKER);
        } catch (IOException vanished) {
            return false;
        }
    }

    /**
     * Imports the archive's only image under another name. ctr cannot rename, so this rewrites the archive's index.
     *
     * @param work a temporary directory, which all callers share
     */
    synchronized void importAs(String name, Path archive, List<String> importCommand, Path work) throws IOException {
        try {
            Files.createDirectories(work);
            new ImageArchive(archive)
                    .readBy(List.of("tar", "-xf"), List.of("-C", work.toString()))
                    .runOrThrow();
            ObjectNode manifest = JSON.readTree(Files.readAllBytes(work.resolve("index.json")))
                    .withObject("/manifests/0");
            manifest.putObject("annotations").put(ImageArchive.NAME, name);
            ObjectNode index = JSON.createObjectNode().put("schemaVersion", 2);
            index.putArray("manifests").add(manifest);
            Files.writeString(work.resolve("index.json"), index.toString());
            List<String> words = new ArrayList<>(
                    List.of("sh", "-c", "tar -cf - -C \"$0\" oci-layout index.json blobs | \"$@\" -", work.toString()));
            words.addAll(importCommand);
            new Command(words, "", ImageArchive.deadline(Files.size(archive))).runOrThrow();
        } catch (JacksonException malformed) {
            throw new IOException("the archive's index is invalid", malformed);
        } finally {
            Directories.delete(work);
        }
    }
}
