package io.kvorum.kubelet.mirror;

import io.kvorum.cri.ImageRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/** Finds manifests and layers in containerd's content store, which keeps each in a separate file. Thread-safe. */
final class ImageContent {
    private static final String DOCKER = "application/vnd.docker.distribution.manifest.";
    private static final String OCI = "application/vnd.oci.image.";
    private static final long LARGEST_MANIFEST_BYTES = 4 << 20;

    private final Path blobs;
    private final Function<String, Optional<ImageRecords.Target>> records;

    /** @param records looks up an image in containerd by its full name */
    ImageContent(Path containerdRoot, Function<String, Optional<ImageRecords.Target>> records) {
        this.blobs = containerdRoot.resolve("io.containerd.content.v1.content/blobs/sha256");
        this.records = records;
    }

    /**
     * A file of the content store.
     *
     * @param mediaType relevant only for manifests
     */
    record Found(Path file, String digest, String mediaType) {}

    Optional<Found> find(ImageRequest request) throws IOException {
        if (!request.isByDigest()) {
            Optional<ImageRecords.Target> target = records.apply(request.imageName());
            return target.isEmpty()
                    ? Optional.empty()
                    : file(target.get().digest())
                            .map(file -> new Found(
                                    file, target.get().digest(), target.get().mediaType()));
        }
        Optional<Path> file = file(request.reference());
        if (file.isEmpty()) {
            return Optional.empty();
        }
        boolean isReadable = request.isManifest() && Files.size(file.get()) <= LARGEST_MANIFEST_BYTES;
        String mediaType = isReadable ? manifestType(Files.readString(file.get())) : "application/octet-stream";
        return Optional.of(new Found(file.get(), request.reference(), mediaType));
    }

    private Optional<Path> file(String digest) {
        return Optional.of(blobs.resolve(digest.substring(digest.indexOf(':') + 1)))
                .filter(Files::isRegularFile);
    }

    /** Only OCI documents may omit their media type; an index also contains the types of other documents. */
    static String manifestType(String document) {
        if (document.contains(DOCKER + "list.v2+json")) {
            return DOCKER + "list.v2+json";
        }
        if (document.contains("\"manifests\"")) {
            return OCI + "index.v1+json";
        }
        return document.contains(DOCKER + "v2+json") ? DOCKER + "v2+json" : OCI + "manifest.v1+json";
    }
}
