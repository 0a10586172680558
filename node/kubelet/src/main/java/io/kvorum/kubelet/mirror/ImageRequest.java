package io.kvorum.kubelet.mirror;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A registry request for a manifest or blob.
 *
 * @param registry the registry in the image's name, such as {@code docker.io}
 * @param repository such as {@code library/nginx}
 * @param reference a digest, or the tag of a manifest
 */
record ImageRequest(String registry, String repository, boolean isManifest, String reference) {
    private static final Pattern PATH = Pattern.compile("/v2/([a-z0-9][a-z0-9._/-]*)/(manifests|blobs)/([\\w.:+-]+)");
    private static final Pattern SHA256 = Pattern.compile("sha256:[0-9a-f]{64}");

    /** @param registry the {@code ns} parameter that containerd sends to a mirror */
    static Optional<ImageRequest> parse(String path, Optional<String> registry) {
        Matcher match = PATH.matcher(path);
        if (registry.isEmpty() || !match.matches()) {
            return Optional.empty();
        }
        var request =
                new ImageRequest(registry.get(), match.group(1), match.group(2).equals("manifests"), match.group(3));
        return Optional.of(request).filter(each -> each.isManifest || each.isByDigest());
    }

    boolean isByDigest() {
        return SHA256.matcher(reference).matches();
    }

    /** The name under which containerd stores the tagged image. */
    String imageName() {
        return registry + "/" + repository + ":" + reference;
    }
}
