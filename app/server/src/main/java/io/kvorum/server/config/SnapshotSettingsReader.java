package io.kvorum.server.config;

import io.kvorum.snapshot.schedule.CronTimes;
import io.kvorum.snapshots.S3Option;
import io.kvorum.snapshots.S3Options;
import io.kvorum.snapshots.SnapshotSettings;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Turns settings into {@link SnapshotSettings}; each default is written here, once. Used by one thread. */
public final class SnapshotSettingsReader {
    private static final String CRON = "0 */12 * * *";
    private static final int RETENTION = 5;
    private static final Pattern PREFIX = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,99}");

    private final Settings settings;

    SnapshotSettingsReader(Settings settings) {
        this.settings = settings;
    }

    SnapshotSettings read() {
        Path own = Path.of(settings.text("data-dir", "/var/lib/rancher/k3s"))
                .toAbsolutePath()
                .resolve("server/db/snapshots");
        Path folder = settings.text("etcd-snapshot-dir")
                .map(text -> Path.of(text).toAbsolutePath())
                .orElse(own);
        String prefix = settings.text("etcd-snapshot-name", "etcd-snapshot");
        if (!PREFIX.matcher(prefix).matches()) {
            settings.problem("--etcd-snapshot-name must be letters, digits, \"-\", \"_\" and \".\", not \"%s\""
                    .formatted(prefix));
        }
        return new SnapshotSettings(
                !settings.isOn("etcd-disable-snapshots"),
                prefix,
                settings.parsed(
                        "etcd-snapshot-schedule-cron",
                        SnapshotSettingsReader::cron,
                        "five fields such as \"0 */12 * * *\"",
                        CRON),
                settings.parsed(
                        "etcd-snapshot-retention", SnapshotSettingsReader::count, "a number of at least 1", RETENTION),
                folder,
                folder.equals(own),
                settings.isOn("etcd-snapshot-compress"),
                settings.isOn("etcd-s3"),
                s3());
    }

    /**
     * What the server's configuration says of a bucket, for commands that work without a server; a part of it that cannot be
     * read counts as not said.
     *
     * @param file of the configuration; null for the one of the files
     */
    public static S3Options s3(ConfigurationFiles files, @Nullable Path file, Map<String, String> environment) {
        List<String> arguments = file == null ? List.of() : List.of("--config", file.toString());
        return new SnapshotSettingsReader(Settings.merge(OptionTable.server(), arguments, environment, files)).s3();
    }

    S3Options s3() {
        Map<String, String> given = new TreeMap<>();
        for (S3Option option : S3Option.ALL) {
            settings.text("etcd-s3-" + option.name()).ifPresent(text -> given.put(option.name(), text));
        }
        S3Options options = S3Options.of(given).in(settings.environment());
        if (settings.isOn("etcd-s3") && options.secret().isEmpty()) {
            try {
                options.settings();
            } catch (IllegalArgumentException e) {
                settings.problem(String.valueOf(e.getMessage()));
            }
        }
        return options;
    }

    private static String cron(String text) {
        CronTimes.parse(text, ZoneOffset.UTC);
        return text;
    }

    private static int count(String text) {
        int count = Integer.parseInt(text);
        if (count < 1) {
            throw new IllegalArgumentException(text);
        }
        return count;
    }
}
