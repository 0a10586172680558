package io.kvorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.files.Directories;
import io.kvorum.pki.CertificateAuthority;
import io.kvorum.pki.Pem;
import io.kvorum.supervisor.BootstrapFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedCaFilesTest {
    private final Path server;
    private final BootstrapFiles files;
    private final Path key;
    private final String original;

    DamagedCaFilesTest(@TempDir Path server) throws IOException {
        this.server = server;
        for (String name : List.of("server-ca", "client-ca")) {
            CertificateAuthority.openOrCreate(server.resolve("tls"), name, name, InstantSource.system());
        }
        files = new BootstrapFiles(server);
        files.backUp();
        key = server.resolve("tls/server-ca.key");
        original = Files.readString(key);
    }

    @Test
    void deletedDirectoryIsRestored() throws IOException {
        Directories.delete(server.resolve("tls"));

        ServerCaStore.repair(server);

        assertThat(key).hasContent(original);
    }

    @Test
    void lostCasAreNotGeneratedAgain() throws IOException {
        Directories.delete(server.resolve("tls"));
        files.discardBackup();

        assertThatThrownBy(() -> ServerCaStore.repair(server)).hasMessageContaining("tls/server-ca.crt is missing");
    }

    @Test
    void damagedKeyDoesNotReachTheDatastoreOrAJoiningServer() throws IOException {
        Files.writeString(key, original.substring(0, 100));

        new BootstrapFiles(server.resolve("other")).write(files.read());

        assertThat(server.resolve("other/tls/server-ca.key")).hasContent(original);
    }

    @Test
    void replacedKeyIsKept() throws IOException {
        String other = Pem.encode(CertificateAuthority.newKeys().getPrivate());
        Files.writeString(key, other);

        ServerCaStore.repair(server);

        assertThat(key).hasContent(other);
    }

    @Test
    void truncatedStagedRotationLeavesTheCasInPlace() throws IOException {
        Files.write(server.resolve("authorities-next.json"), Arrays.copyOf(files.read(), 500));

        StagedCaRotation.takeOver(server, server.resolve("agent"), Instant.EPOCH);

        assertThat(key).hasContent(original);
    }
}
