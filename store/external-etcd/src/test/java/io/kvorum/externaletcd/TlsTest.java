package io.kvorum.externaletcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.kvorum.model.OperatorError;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.Identity;
import io.kvorum.pki.LeafFiles;
import io.kvorum.pki.LeafProfile;
import io.kvorum.pki.Pem;
import io.kvorum.store.Store;
import io.kvorum.store.StoreException;
import io.kvorum.store.testing.StoreCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests mutual TLS authentication with the etcd cluster. */
class TlsTest {
    @TempDir
    Path directory;

    @Test
    void tlsClusterAcceptsOnlyServersWithAClientCertificate() throws IOException {
        assumeTrue(Files.isExecutable(DebianEtcd.PROGRAM), DebianEtcd.MISSING);
        CertificateAuthority authority =
                CertificateAuthority.openOrCreate(directory, "ca", "etcd-test", InstantSource.system());
        Path ca = Files.writeString(directory.resolve("authority.pem"), Pem.encode(authority.chain()));
        LeafFiles server = new LeafFiles(directory, "server");
        Identity ignored = server.ensure(authority, LeafProfile.peer("server", List.of("127.0.0.1")), Instant.now());
        LeafFiles client = new LeafFiles(directory, "client");
        ignored = client.ensure(authority, LeafProfile.client("client"), Instant.now());
        try (DebianEtcd etcd = DebianEtcd.alone(
                        directory.resolve("data"),
                        "--cert-file=" + server.certificateFile(),
                        "--key-file=" + server.keyFile(),
                        "--trusted-ca-file=" + ca,
                        "--client-cert-auth")
                .start()) {
            ExternalEtcdConfig.TlsFiles files =
                    new ExternalEtcdConfig.TlsFiles(ca, client.certificateFile(), client.keyFile());
            try (Store store =
                    ExternalEtcd.open(ExternalEtcdConfig.of(etcd.endpoint(), files, "one"), InstantSource.system())) {
                StoreCalls calls = () -> store;
                calls.put("a", "1");
                assertThat(calls.get("a")).contains("1");
            }
            ExternalEtcdConfig stranger =
                    ExternalEtcdConfig.of(etcd.endpoint(), new ExternalEtcdConfig.TlsFiles(ca, null, null), "two");
            assertThatThrownBy(() -> ExternalEtcd.open(stranger, InstantSource.system()))
                    .isInstanceOf(StoreException.NoQuorum.class);
        }
    }

    @Test
    void errorNamesTheMissingFile() {
        Path missing = directory.resolve("none.pem");
        ExternalEtcdConfig config = ExternalEtcdConfig.of(
                "https://127.0.0.1:2379", new ExternalEtcdConfig.TlsFiles(missing, null, null), "one");

        assertThatThrownBy(() -> ExternalEtcd.open(config, InstantSource.system()))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining(missing.toString());
    }
}
