package io.kvorum.kubelet.containerd;

import io.kvorum.files.Directories;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A directory of image manifests, configurations and layers, each named by its SHA-256 digest. Thread-safe. */
public record Blobs(Path directory) {
    static final String PLUGIN = "io.containerd.content.v1.content";
    static final Pattern DIGEST = Pattern.compile("sha256:[0-9a-f]{64}");

    private static final String PREFIX = "sha256:";
    private static final ObjectMapper JSON = new ObjectMapper();
    /** Includes manifests and configurations. Reading all layers would delay each start by minutes on an SD card. */
    private static final long LARGEST_READ_BYTES = 256 << 10;

    /** The blobs of containerd's content store. */
    public static Blobs of(NodePaths paths) {
        return new Blobs(paths.containerdRoot().resolve(PLUGIN).resolve("blobs/sha256"));
    }

    List<String> digests() throws IOException {
        return Directories.names(directory).stream()
                .map(name -> PREFIX + name)
                .filter(DIGEST.asMatchPredicate())
                .toList();
    }

    public Path file(String digest) {
        return directory.resolve(digest.substring(PREFIX.length()));
    }

    /** Returns true if the blob is small and does not match its digest. */
    boolean isDamaged(String digest) throws IOException {
        return readSmall(digest)
                .filter(bytes -> !digest.equals(PREFIX + Sha256.hex(bytes)))
                .isPresent();
    }

    /** Returns the digest of a manifest or index, and all digests that it references. Their blobs need not exist. */
    public Set<String> reachableFrom(String digest) throws IOException {
        Set<String> found = new TreeSet<>();
        List<String> unread = new ArrayList<>(List.of(digest));
        while (!unread.isEmpty()) {
            String next = unread.removeLast();
            if (DIGEST.matcher(next).matches() && found.add(next)) {
                readSmall(next).ifPresent(bytes -> unread.addAll(references(bytes)));
            }
        }
        return found;
    }

    private static List<String> references(byte[] blob) {
        try {
            return JSON.readTree(blob).findValues("digest").stream()
                    .filter(JsonNode::isString)
                    .map(JsonNode::asString)
                    .toList();
        } catch (JacksonException layer) {
            return List.of();
        }
    }

    private Optional<byte[]> readSmall(String digest) throws IOException {
        try {
            return Files.size(file(digest)) > LARGEST_READ_BYTES
                    ? Optional.empty()
                    : Optional.of(Files.readAllBytes(file(digest)));
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    /** Makes the blobs durable. containerd syncs their content, but not in every version their directory. */
    void sync() throws IOException {
        if (Files.isDirectory(directory)) {
            Directories.sync(directory);
        }
    }
}
