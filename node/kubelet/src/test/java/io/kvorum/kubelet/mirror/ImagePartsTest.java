package io.kvorum.kubelet.mirror;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ImagePartsTest {
    @TempDir
    Path directory;

    private static String digest(int number) {
        return "sha256:" + Integer.toString(number).repeat(64);
    }

    private ImageParts read(String architecture, String layer) throws IOException {
        Files.writeString(directory.resolve(digest(1)), """
                {"manifests": [{"digest": "%s", "platform": {"architecture": "arm64", "os": "linux"}},
                               {"digest": "%s", "platform": {"architecture": "amd64", "os": "linux"}}]}
                """.formatted(digest(2), digest(3)));
        Files.writeString(directory.resolve(digest(3)), """
                {"config": {"digest": "%s"}, "layers": [{"digest": "%s", "size": 7}], "subject": {"digest": "%s"}}
                """.formatted(digest(4), layer, digest(6)));
        return ImageParts.read(digest(1), architecture, directory::resolve);
    }

    @Test
    void onlyTheBlobsOfTheOwnArchitectureBelongToAnImage() throws IOException {
        assertThat(read("amd64", digest(5)).digests()).containsExactly(digest(1), digest(3), digest(4), digest(5));
    }

    @Test
    void aMissingVariantOrAPathAsADigestIsRejected() {
        assertThatThrownBy(() -> read("riscv64", digest(5))).hasMessageContaining("no variant for riscv64");
        assertThatThrownBy(() -> read("amd64", "sha256:../token")).hasMessageContaining("invalid digest");
    }
}
