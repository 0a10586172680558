package io.kvorum.certificates;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.secretsencryption.BootstrapData;
import io.kvorum.store.Consistency;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NumericTokenCorrectionTest {
    @AutoClose
    private final SingleServer server;

    NumericTokenCorrectionTest(@TempDir Path directory) {
        server = new SingleServer(directory);
    }

    /** The bootstrap data stored under this password. */
    private Optional<BootstrapData> keysOf(String password) {
        return BootstrapData.read(server.store, password, Consistency.SERIALIZABLE);
    }

    @Test
    void aServerStartsWithATokenThatYamlParsedAsANumber() {
        server.startWith("Infinity");
        assertThat(server.startWith("12e4567").password()).isEqualTo("Infinity");
    }

    @Test
    void theBootstrapDataIsReencryptedWithTheTokenAsTyped() throws IOException {
        TokenRotation rotation = server.rotation(server.startWith("Infinity"));
        rotation.rotate("Infinity");

        rotation.rotate("12e4567");

        assertThat(rotation.password()).isEqualTo("12e4567");
        assertThat(keysOf("12e4567")).isPresent();
        assertThat(keysOf("Infinity")).isEmpty();
    }

    @Test
    void aServerThatWasDownAdoptsTheRotatedToken() throws IOException {
        server.rotation(server.startWith("Infinity")).rotate("12e4567");
        BootstrapData rotated = keysOf("12e4567").orElseThrow();

        TokenRotation late = server.rotation(SingleServer.token("Infinity"));
        late.rotate("12e4567");

        assertThat(late.password()).isEqualTo("12e4567");
        assertThat(keysOf("12e4567").orElseThrow().modified()).isEqualTo(rotated.modified());
    }

    @Test
    void onlyNumbersThatParsingChangesAreCorrected() {
        assertThat(NumericTokenCorrection.numberIn("12e4567")).contains("Infinity");
        assertThat(NumericTokenCorrection.numberIn("1.50")).contains("1.5");
        assertThat(List.of("12345678", "secret", "12e4567f", "a: [b", "true"))
                .allSatisfy(text ->
                        assertThat(NumericTokenCorrection.numberIn(text)).isEmpty());
    }
}
