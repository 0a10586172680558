package io.kvorum.kubelet.registry;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RegistryHostsFullDiskTest {
    @Test
    void failedWriteIsFatalOnlyIfTheConfigurationChanged(@TempDir Path directory) throws IOException {
        Path config = Files.writeString(directory.resolve("registries.yaml"), "mirrors:\n  registry.invalid: {}\n");
        Path hosts = directory.resolve("certs.d");
        var mirror = new RegistryHosts.OwnMirror(
                "https://127.0.0.1:5001", directory.resolve("mirror-ca.crt"), Path.of("a.crt"), Path.of("a.key"));
        RegistryHosts registries = RegistryHosts.of(config);
        registries.withOwnMirror(mirror).writeInto(hosts);
        Files.createDirectories(hosts.resolve("registry.invalid/hosts.toml.new/obstacle"));

        registries.writeInto(hosts);
        registries.withOwnMirror(mirror).writeInto(hosts);

        assertThatThrownBy(() -> registries.withMirrorsAlone().writeInto(hosts))
                .isInstanceOf(UncheckedIOException.class);
    }
}
