package io.kvorum.site.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.Sha256;
import io.kvorum.snapshot.s3.ProxyRules;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReleaseTest {
    private static final String VERSION = "v1.36.0+kvorum10.abc";
    private static final byte[] BINARY = "a binary".getBytes(StandardCharsets.UTF_8);
    private static final String CHECKSUM = Sha256.hex(BINARY);
    private static final String SUMS =
            "%s  k3s\n%s  kvorum-%s-linux-amd64.tar.gz\n".formatted(CHECKSUM, "0".repeat(64), VERSION);

    @TempDir
    private Path directory;

    @Test
    void aNodeWithAKeyRequiresTheSignatureOfThatVersion() throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
        Path keyFile = Files.writeString(
                directory.resolve("key"),
                "-----BEGIN PUBLIC KEY-----\n%s\n-----END PUBLIC KEY-----\n"
                        .formatted(Base64.getMimeEncoder()
                                .encodeToString(keys.getPublic().getEncoded())));
        Signature signer = Signature.getInstance("SHA256withECDSA");
        signer.initSign(keys.getPrivate());
        signer.update(SUMS.getBytes(StandardCharsets.UTF_8));
        String signature = Base64.getEncoder().encodeToString(signer.sign());

        assertThat(release(VERSION, SUMS, signature).verifiedChecksum("amd64", keyFile))
                .isEqualTo(CHECKSUM);
        assertThatThrownBy(() -> release(VERSION, SUMS, "").verifiedChecksum("amd64", keyFile))
                .hasMessageContaining("no valid signature");
        assertThatThrownBy(() -> release(VERSION, SUMS + "\n", signature).verifiedChecksum("amd64", keyFile))
                .hasMessageContaining("no valid signature");
        assertThatThrownBy(() -> release("v9", SUMS, signature).verifiedChecksum("amd64", keyFile))
                .hasMessageContaining("another version");
        Files.writeString(keyFile, "");
        assertThatThrownBy(() -> release(VERSION, SUMS, signature).verifiedChecksum("amd64", keyFile))
                .hasMessageContaining("no valid signature");
    }

    private static Release release(String version, String sums, String signature) {
        return new Release(version, Map.of("amd64", new Release.Checksums(sums, signature)));
    }

    @Test
    void buildsAreComparedByNumber() {
        assertThat(Release.isNewer(VERSION, "v1.36.0+kvorum9.def")).isTrue();
        assertThat(Release.isNewer(VERSION, VERSION)).isFalse();
        assertThat(Release.isNewer(VERSION, "v1.37.0+kvorum1")).isFalse();
    }

    @Test
    void aDownloadResumesAndADamagedOneIsDeleted() throws IOException {
        var files = new ReleaseFiles(directory);
        Files.writeString(directory.resolve(CHECKSUM + ".part"), "wrong");
        List<Long> offsets = new ArrayList<>();
        ReleaseFiles.Source source = (offset, reader) -> {
            offsets.add(offset);
            reader.read(new ByteArrayInputStream(BINARY, (int) offset, BINARY.length));
        };

        assertThatThrownBy(() -> files.download(CHECKSUM, source, () -> true)).hasMessageContaining("damaged");
        assertThat(files.download(CHECKSUM, source, () -> true)).isTrue();
        assertThat(files.download(CHECKSUM, source, () -> true)).isTrue();

        assertThat(offsets).containsExactly(4L, 0L);
        assertThat(files.file(CHECKSUM)).hasBinaryContent(BINARY);
    }

    @Test
    void aChannelCannotNameAPathOutsideTheReleases() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("channels")).resolve("stable"), "../../etc\n");
        var source = new ReleaseSource(directory::toString, ProxyRules.NONE);

        assertThatThrownBy(() -> source.versionOf("stable")).hasMessageContaining("does not contain a version");
        assertThatThrownBy(() -> source.find("../x")).hasMessageContaining("consists of");
    }
}
