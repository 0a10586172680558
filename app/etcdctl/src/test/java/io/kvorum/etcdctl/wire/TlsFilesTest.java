package io.kvorum.etcdctl.wire;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.Identity;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsFilesTest {
    @TempDir
    private Path directory;

    /** Go clients accept such a file, which K3s writes after a CA rotation. */
    @Test
    void additionalCasMayFollowTheChain() throws IOException {
        CertificateAuthority before =
                CertificateAuthority.openOrCreate(directory, "ca", "etcd-server-ca", InstantSource.system());
        CertificateAuthority other =
                CertificateAuthority.openOrCreate(directory, "other", "etcd-server-ca-2", InstantSource.system());
        Identity leaf = before.issue(LeafProfile.client("root"));
        List<X509Certificate> file = new ArrayList<>(leaf.chain());
        file.add(other.certificate());

        ConnectionSettings settings = settings(file, leaf);

        assertThatCode(() -> TlsFiles.read(settings)).doesNotThrowAnyException();
    }

    @Test
    void aFileWithoutACertificateIsRejected() throws IOException {
        CertificateAuthority authority =
                CertificateAuthority.openOrCreate(directory, "ca", "etcd-server-ca", InstantSource.system());
        Identity leaf = authority.issue(LeafProfile.client("root"));
        ConnectionSettings settings = settings(List.of(), leaf);

        assertThatThrownBy(() -> TlsFiles.read(settings)).isInstanceOf(ConnectionException.class);
    }

    private ConnectionSettings settings(List<X509Certificate> file, Identity leaf) throws IOException {
        Path certificate = directory.resolve("client.crt");
        Path key = directory.resolve("client.key");
        Files.writeString(certificate, file.isEmpty() ? "" : Pem.encode(file));
        Files.writeString(key, Pem.encode(leaf.key()));
        return new ConnectionSettings(
                List.of("https://127.0.0.1:2379"),
                "",
                certificate.toString(),
                key.toString(),
                false,
                true,
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                Duration.ofSeconds(1),
                Credentials.NONE);
    }
}
