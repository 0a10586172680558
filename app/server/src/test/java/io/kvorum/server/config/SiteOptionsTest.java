package io.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.kvorum.server.config.SiteOptions.Setting;
import io.kvorum.site.SiteSettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SiteOptionsTest {
    private static final HostInfo HOST = new HostInfo("shop", () -> "10.0.0.1", () -> "0a0b0c0d");

    @TempDir
    private Path directory;

    private Settings settings(String... flags) {
        return Settings.merge(
                OptionTable.server(),
                Stream.concat(Stream.of("--data-dir=" + directory), Stream.of(flags))
                        .toList(),
                Map.of(),
                new ConfigurationFiles(directory.resolve("config.yaml")));
    }

    @Test
    void localValuesOverrideExplicitOnesAndThoseOverrideInheritedOnes() {
        new SiteSettingsFile(
                        Map.of(
                                "site-name",
                                List.of("inherited"),
                                "backup-retention",
                                List.of("1"),
                                "backup-target",
                                List.of("peers"),
                                "node-name",
                                List.of("other"),
                                "notify-url",
                                List.of("https://host/secret")),
                        Map.of(
                                "site-name",
                                List.of("explicit"),
                                "backup-retention",
                                List.of("2"),
                                "backup-target",
                                List.of()),
                        "")
                .write(directory.resolve("server"));

        ServerConfig config = ServerConfigReader.read(settings("--site-name=local"), HOST);

        assertThat(config.node().name()).isEqualTo("shop");
        assertThat(config.notifications().isEnabled()).isTrue();
        assertThat(config.site().options().describe())
                .contains(
                        new Setting("site-name", "local", "local"),
                        new Setting("backup-retention", "2", "site"),
                        new Setting("backup-target", "", "default"))
                .noneMatch(setting -> setting.value().contains("host/secret"));
        assertThat(config.node().startAnnotations().toString()).doesNotContain("host/secret");
    }

    @Test
    void aDamagedFileStopsTheServer() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("server")).resolve("site-settings"), "{\"inher");

        assertThatThrownBy(() -> ServerConfigReader.read(settings(), HOST))
                .hasMessageContaining("site-settings is unreadable or damaged");
    }

    @Test
    void onlySiteWideSettingsCanBeSet() {
        assertThat(SiteOptions.parse(List.of("disable=a,b", "disable=c", "site-name=")))
                .isEqualTo(Map.of("disable", List.of("a", "b", "c"), "site-name", List.of()));
        assertThatThrownBy(() -> SiteOptions.parse(List.of("node-name=a"))).hasMessageContaining("each node");
        assertThatThrownBy(() -> SiteOptions.parse(List.of("cluster-cidr=10.0.0.0/8")))
                .hasMessageContaining("created");
        assertThatThrownBy(() -> SiteOptions.parse(List.of("https://host/secret?a=b")))
                .hasMessageNotContaining("secret");
    }

    @Test
    void formationNeedsAStrongTokenAndAVirtualIp() {
        assertThatThrownBy(() -> ServerConfigReader.read(
                        settings("--bootstrap-expect=3", "--token=" + "ab".repeat(20), "--cluster-init"), HOST))
                .hasMessageContainingAll("32 random characters", "needs --virtual-ip", "remove --cluster-init");
    }
}
