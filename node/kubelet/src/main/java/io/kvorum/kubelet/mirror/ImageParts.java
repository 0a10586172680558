package io.kvorum.kubelet.mirror;

import io.kvorum.client.image.ImageVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The blobs that one architecture needs of an image. Other digests in its manifests are no proof that the node has received those blobs
 * with this image.
 *
 * @param id the digest of the configuration
 * @param layers their sizes, by digest
 */
record ImageParts(List<String> manifests, String id, Map<String, Long> layers) {
    static final int MAX_DOCUMENT_BYTES = 4 << 20;

    private static final int MAX_MANIFESTS = 4;
    private static final int MAX_LAYERS = 1000;

    interface Source {
        Path fileOf(String digest) throws IOException;
    }

    /** @param digest of a manifest or an index */
    static ImageParts read(String digest, String architecture, Source source) throws IOException {
        List<String> manifests = new ArrayList<>(List.of(digest));
        JsonNode manifest = document(digest, source);
        while (manifest.has("manifests") && manifests.size() < MAX_MANIFESTS) {
            manifests.add(digestOf(manifest.path("manifests")
                    .valueStream()
                    .filter(each -> isFor(each.path("platform"), architecture))
                    .findFirst()
                    .orElseThrow(() -> new IOException("the image has no variant for " + architecture))));
            manifest = document(manifests.getLast(), source);
        }
        if (manifest.path("layers").size() > MAX_LAYERS) {
            throw new IOException("the image has more than %d layers".formatted(MAX_LAYERS));
        }
        Map<String, Long> layers = new LinkedHashMap<>();
        for (JsonNode layer : manifest.path("layers")) {
            layers.put(digestOf(layer), Math.clamp(layer.path("size").asLong(0), 0, 1L << 40));
        }
        return new ImageParts(manifests, digestOf(manifest.path("config")), layers);
    }

    Stream<String> digests() {
        return Stream.of(manifests, List.of(id), layers.keySet()).flatMap(Collection::stream);
    }

    private static boolean isFor(JsonNode platform, String architecture) {
        return platform.path("architecture").asString(architecture).equals(architecture)
                && platform.path("os").asString("linux").equals("linux");
    }

    private static String digestOf(JsonNode descriptor) throws IOException {
        String digest = descriptor.path("digest").asString("");
        if (!ImageVersion.isDigest(digest)) {
            throw new IOException("the manifest has an invalid digest");
        }
        return digest;
    }

    private static JsonNode document(String digest, Source source) throws IOException {
        try (InputStream in = Files.newInputStream(source.fileOf(digest))) {
            return JsonMapper.shared().readTree(in.readNBytes(MAX_DOCUMENT_BYTES));
        }
    }
}
