package io.kvorum.manifests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManifestDirectoryTest {
    @TempDir
    private Path place;

    private List<String> found() throws IOException {
        Path directory = place.resolve("manifests");
        return new ManifestDirectory(directory, Set.of(), Duration.ZERO)
                .files().stream()
                        .map(file -> directory.relativize(file).toString())
                        .toList();
    }

    private Path file(String name) throws IOException {
        Path file = place.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, "");
    }

    @Test
    void namesThatStartWithADotAreIgnored() throws IOException {
        file("manifests/.hidden.yaml");
        file("manifests/._copied.yaml");
        file("manifests/.git/inner.yaml");
        file("manifests/a.b.yaml");
        assertThat(found()).containsExactly("a.b.yaml");
    }

    @Test
    void anExtensionMayBeUpperCase() throws IOException {
        file("manifests/UPPER.YAML");
        file("manifests/Mixed.Json");
        assertThat(found()).containsExactly("Mixed.Json", "UPPER.YAML");
    }

    @Test
    void linkedDirectoriesAreFollowedOnceEvenInACycle() throws IOException {
        file("elsewhere/linked.yaml");
        file("manifests/below/inner.yaml");
        Files.createSymbolicLink(place.resolve("manifests/link"), place.resolve("elsewhere"));
        Files.createSymbolicLink(place.resolve("elsewhere/back"), place.resolve("manifests"));
        Files.createSymbolicLink(place.resolve("manifests/gone"), place.resolve("nowhere"));
        assertThat(found()).containsExactly("below/inner.yaml", "link/linked.yaml");
    }

    @Test
    void aFileInAnotherEncodingIsReported() throws IOException {
        Path file = file("manifests/latin.yaml");
        Files.write(file, new byte[] {'#', (byte) 0xfc, '\n'});
        assertThatThrownBy(() ->
                        new ManifestDirectory(file.getParent(), Set.of(), Duration.ZERO).read(file, Instant.now()))
                .hasMessageContaining("not UTF-8");
    }

    @Test
    void aRecentlyWrittenFileIsTreatedAsIncomplete() throws IOException {
        Path file = file("manifests/fresh.yaml");
        var directory = new ManifestDirectory(file.getParent(), Set.of(), Duration.ofSeconds(5));
        assertThat(directory.read(file, Instant.now())).isEmpty();
        assertThat(directory.read(file, Instant.now().plusSeconds(6))).isPresent();
    }

    @Test
    void eachFileHasAnAddonWithAValidUniqueName() throws IOException {
        file("manifests/My_Shop.yaml");
        file("manifests/a.yaml");
        file("manifests/below/a.yaml");
        Path directory = place.resolve("manifests");
        var manifests = new ManifestDirectory(directory, Set.of(), Duration.ZERO);
        assertThat(manifests.addons(manifests.files(), Map.of()).values())
                .containsExactly("my-shop", "a", "below-a.yaml");
    }
}
