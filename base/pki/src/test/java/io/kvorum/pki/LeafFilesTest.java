package io.kvorum.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LeafFilesTest {
    @Test
    void certificateIsReplacedOnlyWhenTheNodeNameChanges(@TempDir Path directory) {
        var ca = CertificateAuthority.openOrCreate(directory, "ca", "ca", InstantSource.system());
        var files = new LeafFiles(directory, "client-kubelet");
        var before = LeafProfile.client("system:node:h3", "system:nodes");
        Identity first = files.ensure(ca, before, Instant.now());
        assertThat(files.ensure(ca, before, Instant.now()).certificate()).isEqualTo(first.certificate());

        Identity renamed = files.ensure(ca, LeafProfile.client("system:node:shop-3", "system:nodes"), Instant.now());

        assertThat(renamed.certificate().getSubjectX500Principal().getName()).contains("CN=system:node:shop-3");
    }

    @Test
    void damagedFilesAreReplaced(@TempDir Path directory) throws IOException {
        var ca = CertificateAuthority.create("ca", InstantSource.system());
        var files = new LeafFiles(directory, "leaf");
        var profile = LeafProfile.client("leaf");
        files.ensure(ca, profile, Instant.now());
        for (Path file : List.of(files.certificateFile(), files.keyFile())) {
            for (int offset = 0; offset < Files.size(file); offset += 23) {
                byte[] content = Files.readAllBytes(file);
                content[offset] ^= (byte) (1 << (offset % 8));
                Files.write(file, content);

                Identity identity = files.ensure(ca, profile, Instant.now());

                assertThat(Trust.isSignedBy(identity.certificate(), ca.certificate()))
                        .as("%s at %d", file, offset)
                        .isTrue();
                assertThat(identity.chain().stream().skip(1)).isSubsetOf(ca.chain());
            }
        }
    }

    @Test
    void chainWithADamagedBoundaryIsNotShortened(@TempDir Path directory) throws IOException {
        var ca = CertificateAuthority.create("ca", InstantSource.system());
        var files = new LeafFiles(directory, "leaf");
        files.ensure(ca, LeafProfile.client("leaf"), Instant.now());
        Files.writeString(
                files.certificateFile(),
                Files.readString(files.certificateFile()).replace("\n-----BEGIN", "\n-----BDGIN"));

        assertThat(files.present()).isEmpty();
    }

    @Test
    void writeInterruptedAfterTheKeyIsCompleted(@TempDir Path directory) throws IOException {
        var ca = CertificateAuthority.openOrCreate(directory, "ca", "ca", InstantSource.system());
        Files.move(directory.resolve("ca.crt"), directory.resolve("ca.crt.pending"));

        assertThat(CertificateAuthority.openOrCreate(directory, "ca", "ca", InstantSource.system())
                        .chain())
                .isEqualTo(ca.chain());
    }

    @Test
    void writeInterruptedBeforeTheKeyIsDiscarded(@TempDir Path directory) throws IOException {
        var ca = CertificateAuthority.openOrCreate(directory, "ca", "ca", InstantSource.system());
        Files.writeString(
                directory.resolve("ca.crt.pending"),
                Pem.encode(CertificateAuthority.create("other", InstantSource.system())
                        .chain()));

        assertThat(CertificateAuthority.openOrCreate(directory, "ca", "ca", InstantSource.system())
                        .chain())
                .isEqualTo(ca.chain());
    }
}
