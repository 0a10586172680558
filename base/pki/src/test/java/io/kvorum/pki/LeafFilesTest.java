package io.kvorum.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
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
}
