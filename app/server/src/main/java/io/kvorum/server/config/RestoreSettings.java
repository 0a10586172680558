package io.kvorum.server.config;

import io.kvorum.backups.storage.BackupTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A host's configuration files and site settings, as a site restore finds them. Not thread-safe. */
public final class RestoreSettings {
    /** The file that a restore writes to {@code config.yaml.d}. The name sorts last. */
    public static final String DROP_IN = "zz-restore.yaml";

    public static final String TARGET = "backup-target";

    private final Settings settings;

    public RestoreSettings(Path configFile, Path dataDirectory) {
        this.settings = Settings.merge(
                OptionTable.server(),
                List.of("--data-dir=" + dataDirectory),
                Map.of(),
                new ConfigurationFiles(configFile));
    }

    /** Returns the data directory that the files alone select. */
    public static Path dataDirectory(Path configFile) {
        return Settings.merge(OptionTable.server(), List.of(), Map.of(), new ConfigurationFiles(configFile))
                .get(NodeOptions.DATA_DIR)
                .toAbsolutePath();
    }

    /**
     * Returns the site settings that must change, so that the server reaches the source of the restore.
     *
     * @param s3 the S3 flags of the command, without their prefix
     */
    public SortedMap<String, List<String>> changes(BackupTarget source, Map<String, String> s3) {
        SortedMap<String, List<String>> changes = new TreeMap<>();
        List<String> targets = new ArrayList<>(texts(TARGET));
        boolean isPresent = (source.isPeers() && BackupOptions.hasDefaultTarget(settings))
                || targets.stream()
                        .anyMatch(text -> text.replaceFirst("/+$", "").equals(source.text()));
        if (!isPresent) {
            targets.add(source.text());
            changes.put(TARGET, targets);
        }
        if (source.isS3()) {
            if (s3.containsKey("access-key")) {
                changes.put("etcd-s3-session-token", List.of()); // It is valid only with its own keys.
            }
            s3.forEach((name, value) -> changes.put("etcd-s3-" + name, List.of(value)));
            changes.entrySet().removeIf(change -> change.getValue().equals(texts(change.getKey())));
        }
        return changes;
    }

    /** Returns the keys that a configuration file sets, and for which a site setting therefore has no effect. */
    public Set<String> overridden(Set<String> keys) {
        return keys.stream().filter(key -> settings.isLocal(option(key))).collect(Collectors.toSet());
    }

    private List<String> texts(String key) {
        return settings.texts(option(key));
    }

    private static Option<?> option(String key) {
        return OptionTable.server().find(key).orElseThrow();
    }
}
