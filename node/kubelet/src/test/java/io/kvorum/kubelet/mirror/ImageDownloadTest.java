package io.kvorum.kubelet.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.client.image.ImageVersion;
import io.kvorum.cri.ImageRecords;
import io.kvorum.kubelet.containerd.Blobs;
import io.kvorum.model.Sha256;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImageDownloadTest {
    private final Map<String, String> onPeer = new HashMap<>();
    private final String layer = offer("files");
    private final String manifest = offer("""
            {"config": {"digest": "%s"}, "layers": [{"digest": "%s", "size": 5}]}
            """.formatted(offer("{}"), layer));

    @TempDir
    Path stored;

    @TempDir
    Path staged;

    private String offer(String blob) {
        String digest = "sha256:" + Sha256.hex(blob);
        onPeer.put(digest, blob);
        return digest;
    }

    private void download(ImageVersion version, Set<String> reusable) throws IOException {
        var download = new ImageDownload(
                (digest, reader) -> {
                    byte[] blob = onPeer.getOrDefault(digest, "").getBytes(UTF_8);
                    return reader.read(blob.length, new ByteArrayInputStream(blob));
                },
                new Holding.Content(version, new ImageRecords.Target("manifest", manifest), false, true, 0),
                new ImageDownload.Store(new Blobs(stored), reusable),
                new Blobs(staged));
        download.fetchLayers(download.fetchDocuments("amd64"));
    }

    @Test
    void aPeerCannotClaimAStoredLayerThatItLacks() throws IOException {
        Files.writeString(new Blobs(stored).file(layer), onPeer.remove(layer));

        assertThatThrownBy(() -> download(new ImageVersion(manifest, false), Set.of()))
                .hasMessageContaining(layer + " is damaged");
    }

    @Test
    void aLayerThatTheNamespaceMayUseNeedsNoDownload() throws IOException {
        Files.writeString(new Blobs(stored).file(layer), onPeer.remove(layer));

        download(new ImageVersion(manifest, false), Set.of(layer));

        assertThat(new Blobs(staged).file(layer)).hasContent("files");
    }

    @Test
    void aLayerThatIsLargerThanItsManifestStatesIsNotWritten() {
        onPeer.put(layer, "files and more");

        assertThatThrownBy(() -> download(new ImageVersion(manifest, false), Set.of()))
                .hasMessageContaining("wrong size");
        assertThat(new Blobs(staged).file(layer)).doesNotExist();
    }

    @Test
    void anImportedImageMustHaveTheRequestedId() {
        assertThatThrownBy(() -> download(new ImageVersion(layer, true), Set.of()))
                .hasMessageContaining("does not describe this image");
    }
}
