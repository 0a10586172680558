package io.kvorum.server.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.http.client.ServerJson;
import io.kvorum.server.config.ConfigurationFiles;
import io.kvorum.server.config.OptionTable;
import io.kvorum.server.config.Settings;
import io.kvorum.site.SiteSettingsFile;
import io.kvorum.snapshots.restore.BundleContent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SiteRestoreTest {
    private static final String TARGET = "backup-target";

    private final Path config;
    private final Path data;

    SiteRestoreTest(@TempDir Path directory) throws IOException {
        config = directory.resolve("config.yaml");
        data = directory.resolve("data");
        Files.createDirectory(directory.resolve("config.yaml.d"));
    }

    @Test
    void aSourceThatTheSiteHasChangesNothing() throws IOException {
        restore(site("/mnt/usb", "/mnt/nas"), "/mnt/usb", Map.of());

        assertThat(values(settings(), TARGET)).containsExactly("/mnt/usb", "/mnt/nas");
        assertThat(SiteSettingsFile.read(data.resolve("server")).restored()).isEmpty();
    }

    @Test
    void aMissingSourceBecomesASiteSetting() throws IOException {
        restore(Map.of("config/config.yaml", "backup-target:\n- /mnt/nas\n"), "/mnt/usb", Map.of());

        assertThat(values(settings(), TARGET)).containsExactly("/mnt/nas", "/mnt/usb");
        assertThat(values(settings().withSiteValues(Map.of(TARGET, List.of("/mnt/new"))), TARGET))
                .containsExactly("/mnt/new");
    }

    @Test
    void theS3FlagsReplaceSavedCredentialsButNoLaterOnes() throws IOException {
        String key = "etcd-s3-access-key";
        restore(
                Map.of(
                        "config/config.yaml",
                        "backup-target: s3://b\n" + key + ": revoked\netcd-s3-session-token: old\n"),
                "s3://b",
                Map.of("access-key", "given"));
        assertThat(values(settings(), key)).containsExactly("given");
        assertThat(values(settings(), "etcd-s3-session-token")).isEmpty();

        assertThat(values(settings().withSiteValues(Map.of(key, List.of("later"))), key))
                .containsExactly("later");
        Files.writeString(config, key + ": edited\n");
        assertThat(values(settings(), key)).containsExactly("edited");
    }

    @Test
    void theHostsOwnConfigurationIsNotEdited() throws IOException {
        Files.writeString(config, "backup-target: /mnt/own\n");

        restore(Map.of("config/config.yaml", "backup-target: /mnt/nas\n"), "/mnt/usb", Map.of());

        assertThat(config).hasContent("backup-target: /mnt/own");
        assertThat(values(settings(), TARGET)).containsExactly("/mnt/own", "/mnt/usb");
    }

    @Test
    void theSettingsOfAnEarlierClusterOnTheHostDoNotCount() throws IOException {
        new SiteSettingsFile(Map.of(), Map.of(TARGET, List.of("/mnt/usb")), "drill").write(data.resolve("server"));

        restore(Map.of(), "/mnt/usb", Map.of());

        assertThat(SiteSettingsFile.read(data.resolve("server")).restored()).containsEntry(TARGET, List.of("/mnt/usb"));
    }

    @Test
    void theFileOfAnEarlierRestoreHidesNoTargetOfTheSite() throws IOException {
        Files.writeString(dropIn(), "backup-target+: [\"/mnt/usb\"]\n");

        assertThat(values(settings().withSiteValues(Map.of(TARGET, List.of("/mnt/usb", "/mnt/nas"))), TARGET))
                .containsExactly("/mnt/usb", "/mnt/nas");
    }

    private static Map<String, String> site(String... targets) {
        var file = new SiteSettingsFile(Map.of(), Map.of(TARGET, List.of(targets)), "checksum");
        return Map.of("config/site-settings", new String(ServerJson.write(file), UTF_8) + "\n");
    }

    private void restore(Map<String, String> files, String source, Map<String, String> s3) throws IOException {
        var content = new BundleContent("token", new TreeMap<>(files));
        content.put(BundleRestore.directories(config, data), Set.of(), false, _ -> {});
        Files.writeString(
                dropIn(),
                new SiteRestore(config, data, Map.of())
                        .configureSource(content, new BackupTarget(source), s3, _ -> {}));
    }

    private Path dropIn() {
        return config.resolveSibling("config.yaml.d/zz-restore.yaml");
    }

    private Settings settings() {
        return Settings.merge(
                OptionTable.server(), List.of("--data-dir=" + data), Map.of(), new ConfigurationFiles(config));
    }

    private static List<String> values(Settings settings, String key) {
        return OptionTable.server().groups().stream()
                .flatMap(group -> group.options().stream())
                .filter(option -> option.name().equals(key))
                .flatMap(option -> settings.list(option).stream())
                .map(String::valueOf)
                .toList();
    }
}
