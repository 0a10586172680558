package io.kvorum.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.pki.ServerTokenFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeConfigurationTest {
    @Test
    void tokenToRedactComesFromTheBackupIfTheFileIsDamaged(@TempDir Path data) throws IOException {
        ServerTokenFile.in(data.resolve("server")).write("password");
        Files.writeString(data.resolve("server/token"), "pass");

        assertThat(NodeConfiguration.storedTokens(data)).contains("password");
    }
}
