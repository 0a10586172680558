package io.kvorum.testcluster;

import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.manifests.ManifestObjects;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Reads manifests from files, directories and jars. Stateless. */
final class ManifestFiles {
    private static final Pattern MANIFEST = Pattern.compile("(?i)(?!\\.|kustomization\\.).*\\.(yaml|yml|json)");
    private static final int MAX_DEPTH = 16;
    private static final long MAX_FILE_BYTES = 64 << 20;
    static final List<String> WEBHOOKS = List.of("MutatingWebhookConfiguration", "ValidatingWebhookConfiguration");

    record Manifest(Path file, ObjectNode object) {
        /** Webhook configurations come last, because their servers are not running yet. */
        int order() {
            return WEBHOOKS.contains(Tree.text(object, "kind")) ? Integer.MAX_VALUE : ManifestObjects.order(object);
        }
    }

    private ManifestFiles() {}

    /**
     * Returns the objects in the order in which to apply them.
     *
     * @param locations {@code file:} or {@code jar:} URIs
     */
    static List<Manifest> read(List<String> locations) {
        List<Manifest> manifests = new ArrayList<>();
        int files = 0;
        for (String location : locations) {
            String[] parts = location.replaceFirst("^jar:", "").split("!/", location.startsWith("jar:") ? 2 : 1);
            Path path = Path.of(URI.create(parts[0]));
            try (FileSystem jar = parts.length == 2 ? FileSystems.newFileSystem(path) : null) {
                List<Path> found = files(
                        jar == null
                                ? path
                                : jar.getPath(URI.create("/" + parts[1]).getPath()));
                files += found.size();
                found.stream().flatMap(ManifestFiles::parse).forEach(manifests::add);
            } catch (NoSuchFileException e) {
                throw new IllegalArgumentException(e.getFile() + " does not exist", e);
            } catch (IOException | UncheckedIOException e) {
                throw new IllegalArgumentException("failed to list %s: %s".formatted(path, e), e);
            }
        }
        if (files == 0) {
            throw new IllegalArgumentException(
                    String.join(", ", locations) + " contains no .yaml, .yml or .json files");
        }
        manifests.sort(Comparator.comparingInt(Manifest::order));
        return manifests;
    }

    private static List<Path> files(Path root) throws IOException {
        if (Files.isRegularFile(root)) {
            return List.of(root);
        }
        try (Stream<Path> all = Files.walk(root, MAX_DEPTH, FileVisitOption.FOLLOW_LINKS)) {
            return all.filter(file -> Files.isRegularFile(file)
                            && MANIFEST.matcher(file.getFileName().toString()).matches()
                            && !isObsoleteDefinition(file))
                    .sorted()
                    .toList();
        }
    }

    /** fabric8 6 generates each definition a second time, for an API that Kubernetes has removed. */
    private static boolean isObsoleteDefinition(Path file) {
        return file.toString().endsWith("-v1beta1.yml")
                && file.resolveSibling("").endsWith("META-INF/fabric8");
    }

    private static Stream<Manifest> parse(Path file) {
        try {
            if (Files.size(file) > MAX_FILE_BYTES) {
                throw new IOException("it is larger than %d MiB".formatted(MAX_FILE_BYTES >> 20));
            }
            return ManifestObjects.of(Files.readString(file)).stream().map(object -> new Manifest(file, object));
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException("failed to read %s: it is not UTF-8 text".formatted(file), e);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException("failed to read %s: %s".formatted(file, e.getMessage()), e);
        }
    }
}
