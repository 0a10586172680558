package io.kvorum.e2e.install;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.e2e.fixture.Distribution;
import io.kvorum.e2e.fixture.ReleaseDirectory;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the bill of materials of this host's release. */
final class BillOfMaterialsTest {
    private static final String ARCH = System.getProperty("os.arch").replace("aarch64", "arm64");

    private static Path file() throws IOException {
        return ReleaseDirectory.made().resolve("download/stable/sbom-" + ARCH + ".cdx.json");
    }

    private static JsonNode components() throws IOException {
        return JsonMapper.shared().readTree(file()).path("components");
    }

    @Test
    void librariesProgramsImagesAndTheRuntimeAreListed() throws IOException {
        var names = components()
                .valueStream()
                .map(each -> each.path("name").asString())
                .toList();

        assertThat(names)
                .contains("jetty-server", "jraft-core", "containerd", "restic", "busybox-static", "openjdk")
                .doesNotContain("junit-jupiter", "rocksdbjni", "nginx");
        assertThat(names.contains("traefik")).isEqualTo(Distribution.hasTraefik());
    }

    @Test
    void eachComponentHasAVersionALicenceAndASource() throws IOException {
        assertThat(components()).isNotEmpty().allSatisfy(component -> {
            assertThat(component.path("purl").asString()).matches("pkg:.+@.+");
            assertThat(component.path("licenses")).isNotEmpty();
            assertThat(component.path("externalReferences").findValuesAsString("type"))
                    .contains("source-distribution");
        });
    }

    @Test
    void theChecksumFileCoversIt() throws IOException {
        assertThat(file().resolveSibling("sha256sum-" + ARCH + ".txt"))
                .content()
                .contains(Sha256.hex(Files.readAllBytes(file())));
    }

    @Test
    void theHashesAreThoseOfTheShippedFiles() throws IOException {
        assertThat(components())
                .filteredOn(each -> each.has("hashes"))
                .isNotEmpty()
                .allSatisfy(library -> {
                    Path jar = Distribution.DIRECTORY.resolve(library.path("properties")
                            .findValuesAsString("value")
                            .getLast());
                    assertThat(library.path("hashes").findValuesAsString("content"))
                            .containsExactly(Sha256.hex(Files.readAllBytes(jar)));
                });
    }
}
