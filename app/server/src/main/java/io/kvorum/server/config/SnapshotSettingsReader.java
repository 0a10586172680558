package io.kvorum.server.config;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.snapshot.catalogue.Retention;
import io.kvorum.snapshots.S3Options;
import io.kvorum.snapshots.SnapshotSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts {@link Settings} to {@link SnapshotSettings}. Not thread-safe. */
public final class SnapshotSettingsReader {
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

    private final Settings settings;

    SnapshotSettingsReader(Settings settings) {
        this.settings = settings;
    }

    SnapshotSettings read() {
        Path server = NodeFile.SERVER.in(settings.get(NodeOptions.DATA_DIR).toAbsolutePath());
        Path own = NodeFile.SNAPSHOTS.inServer(server);
        Path directory = settings.find(ServerOptions.ETCD_SNAPSHOT_DIR)
                .map(Path::toAbsolutePath)
                .orElse(own);
        String prefix = settings.get(ServerOptions.ETCD_SNAPSHOT_NAME);
        if (!PREFIX.matcher(prefix).matches()) {
            settings.problem("--etcd-snapshot-name must be letters, digits, \"-\", \"_\" and \".\", not \"%s\""
                    .formatted(prefix));
        }
        return new SnapshotSettings(
                !settings.isOn(ServerOptions.ETCD_DISABLE_SNAPSHOTS),
                prefix,
                settings.get(ServerOptions.ETCD_SNAPSHOT_SCHEDULE_CRON),
                Retention.limit(settings.get(ServerOptions.ETCD_SNAPSHOT_RETENTION)),
                directory,
                directory.equals(own),
                settings.isOn(ServerOptions.ETCD_SNAPSHOT_COMPRESS),
                settings.isOn(ServerOptions.ETCD_S3),
                s3(),
                server,
                settings.get(ServerOptions.ETCD_SNAPSHOT_RESTORE_TEST_INTERVAL));
    }

    /**
     * Reads the server's S3 settings, for commands that work without a server. Unreadable settings are treated as unset.
     *
     * @param file the configuration file; null for the default
     */
    public static S3Options s3(ConfigurationFiles files, @Nullable Path file, Map<String, String> environment) {
        List<String> arguments = file == null ? List.of() : List.of("--config", file.toString());
        return new SnapshotSettingsReader(Settings.merge(OptionTable.server(), arguments, environment, files)).s3();
    }

    S3Options s3() {
        Map<String, String> given = new TreeMap<>();
        ServerOptions.ETCD_S3_OPTIONS.forEach(
                (name, option) -> settings.find(option).ifPresent(text -> given.put(name, text)));
        S3Options options = S3Options.of(given).in(settings.environment());
        if (settings.isOn(ServerOptions.ETCD_S3) && options.secret().isEmpty()) {
            try {
                options.settings();
            } catch (IllegalArgumentException e) {
                settings.problem(String.valueOf(e.getMessage()));
            }
        }
        return options;
    }
}
