package io.kvorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.model.OperatorError;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokenRotationTest {
    @AutoClose
    private final SingleServer server;

    TokenRotationTest(@TempDir Path directory) {
        server = new SingleServer(directory);
    }

    private void rotate(String from, String to) throws IOException {
        server.rotation(server.startWith(from)).rotate(to);
    }

    /** Simulates a start after a power failure, with the K3S_TOKEN from the installation. */
    @Test
    void aServerStartedWithAPreviousTokenUsesTheCurrentOne() throws IOException {
        rotate("first", "second");
        rotate("second", "third");

        assertThat(server.startWith("first").password()).isEqualTo("third");
        assertThat(server.startWith("second").password()).isEqualTo("third");
        assertThat(server.directory.resolve("token")).content().endsWith("::server:third\n");
    }

    @Test
    void aTokenThatTheClusterNeverHadIsRejected() throws IOException {
        rotate("first", "second");

        assertThatThrownBy(() -> server.startWith("another"))
                .isInstanceOf(OperatorError.class)
                .hasMessageContaining("a different token");
    }

    @Test
    void formerTokensAreNotKeptInClearText() throws IOException {
        rotate("first", "second");

        assertThat(server.directory.resolve("former-tokens")).content().doesNotContain("first");
    }
}
