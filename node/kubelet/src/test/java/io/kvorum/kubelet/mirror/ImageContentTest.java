package io.kvorum.kubelet.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.cri.ImageRecords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageContentTest {
    private static final String HEX = "ab".repeat(32);
    private static final String INDEX = "application/vnd.oci.image.index.v1+json";

    @TempDir
    private Path root;

    private ImageContent content;

    @BeforeEach
    void store() throws IOException {
        Path blobs = Files.createDirectories(root.resolve("io.containerd.content.v1.content/blobs/sha256"));
        Files.writeString(blobs.resolve(HEX), "{\"manifests\": []}");
        var records = Map.of("docker.io/library/web:1", new ImageRecords.Target(INDEX, "sha256:" + HEX));
        content = new ImageContent(root, name -> Optional.ofNullable(records.get(name)));
    }

    private static ImageRequest request(String path) {
        return ImageRequest.parse(path, Optional.of("docker.io")).orElseThrow();
    }

    @Test
    void aTagResolvesToContainerdsManifest() throws IOException {
        ImageContent.Found found =
                content.find(request("/v2/library/web/manifests/1")).orElseThrow();

        assertThat(found.digest()).isEqualTo("sha256:" + HEX);
        assertThat(found.mediaType()).isEqualTo(INDEX);
        assertThat(content.find(request("/v2/library/web/manifests/2"))).isEmpty();
    }

    @Test
    void aDigestResolvesToItsFileRegardlessOfTheImageName() throws IOException {
        assertThat(content.find(request("/v2/any/blobs/sha256:" + HEX))).isPresent();
        assertThat(content.find(request("/v2/any/blobs/sha256:" + "cd".repeat(32))))
                .isEmpty();
    }

    @Test
    void onlyManifestsAndBlobsOfARegistryCanBeRequested() {
        assertThat(ImageRequest.parse("/v2/web/blobs/1", Optional.of("docker.io")))
                .isEmpty();
        assertThat(ImageRequest.parse("/v2/web/blobs/sha256:../../secret", Optional.of("docker.io")))
                .isEmpty();
        assertThat(ImageRequest.parse("/v2/_catalog", Optional.of("docker.io"))).isEmpty();
        assertThat(ImageRequest.parse("/v2/web/manifests/1", Optional.empty())).isEmpty();
    }

    @Test
    void aManifestTypeIsDetectedFromItsContent() {
        String docker = "application/vnd.docker.distribution.manifest.";
        assertThat(ImageContent.manifestType(
                        "{\"mediaType\":\"%slist.v2+json\",\"manifests\":[{\"mediaType\":\"%sv2+json\"}]}"
                                .formatted(docker, docker)))
                .isEqualTo(docker + "list.v2+json");
        assertThat(ImageContent.manifestType("{\"manifests\":[{\"mediaType\":\"%sv2+json\"}]}".formatted(docker)))
                .isEqualTo(INDEX);
        assertThat(ImageContent.manifestType("{\"mediaType\":\"%sv2+json\",\"layers\":[]}".formatted(docker)))
                .isEqualTo(docker + "v2+json");
        assertThat(ImageContent.manifestType("{\"config\":{},\"layers\":[]}"))
                .isEqualTo("application/vnd.oci.image.manifest.v1+json");
    }
}
