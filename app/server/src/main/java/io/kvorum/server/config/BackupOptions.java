package io.kvorum.server.config;

import io.kvorum.backups.BackupSettings;
import io.kvorum.backups.lost.SiteIdentity;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.server.config.Option.Scope;
import io.kvorum.snapshots.S3Options;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The backup flags of a server. */
final class BackupOptions {
    static final OptionGroup GROUP = OptionGroup.ofServer("Backups", Scope.SITE);

    private static final Option<String> TARGET = GROUP.flag("backup-target", OptionType.LIST)
            .help("Destination of backups, in addition to the servers' disks: " + BackupTarget.FORMS);
    private static final Option<Boolean> DISABLE_DEFAULT = GROUP.flag("backup-disable-default", OptionType.BOOLEAN)
            .help("Do not back up volumes to the servers' disks, unless --backup-target names peers");
    private static final Option<String> CRON = GROUP.flag("backup-schedule-cron", OptionType.CRON)
            .computedDefault("0 1 * * *")
            .help(
                    "Backup schedule in cron format; by default, each cluster shifts it by a fixed time of less than three hours");
    private static final Option<Boolean> DISABLE_SCHEDULE =
            GROUP.flag("backup-disable-schedule", OptionType.BOOLEAN).help("Save backups only on demand");
    private static final Option<Integer> RETENTION = GROUP.flag("backup-retention", OptionType.COUNT)
            .help(
                    "Number of scheduled backups, and of on-demand ones, to keep in each target, beside 5 weekly and 12 monthly backups; 0 keeps all (default 14)");
    static final Option<Boolean> DRILL = GROUP.flag("backup-drill", OptionType.BOOLEAN)
            .scope(Scope.NODE)
            .help(
                    "Only read the backup targets, keep pods from reaching other hosts, and ignore the settings with which a copy of the cluster would disturb the site; set by backup restore --drill");
    private static final Option<Integer> BANDWIDTH = GROUP.flag("backup-bandwidth-limit", OptionType.COUNT)
            .defaultValue("0")
            .help("Upload limit for S3 and directory targets, in KiB/s for the whole cluster; 0 is unlimited");
    private static final Option<Duration> TIMEOUT = GROUP.flag("backup-timeout", OptionType.INTERVAL)
            .defaultValue("12h")
            .help("Time limit for one node's part of a backup or restore, up to 48h");

    private static final Option<Boolean> RESTORE_REPLACED = GROUP.flag("backup-restore-replaced", OptionType.BOOLEAN)
            .help(
                    "Restore the local volumes of an automatically replaced server from their last backup, which loses their later changes");

    private static final Option<String> IGNORED = GROUP.flag("ignore-backups-of", OptionType.LIST)
            .help(
                    "ID of an earlier cluster of this site, or all, whose backups are neither restored nor reported; for a deliberate fresh start");

    /** At a lower rate, the uploads that queue for one connection would time out. */
    private static final int MIN_KIBIBYTES = 64;

    /** The settings that a drill ignores. Only the built-in pod network can keep its pods from reaching other hosts. */
    static final List<String> OF_THE_SITE = List.of(
            "virtual-ip",
            "virtual-ip-pool",
            "notify-url",
            "heartbeat-url",
            "etcd-s3",
            "etcd-snapshot-dir",
            "bootstrap-expect",
            "upgrade-channel",
            "flannel-backend",
            "disable-kube-proxy");

    private BackupOptions() {}

    /** Returns the API server's arguments for a drill. The audit policy needs a destination, so it stays only beside a log file. */
    static List<String> withoutAuditWebhook(List<String> arguments) {
        boolean hasLog = arguments.stream().anyMatch(argument -> argument.matches("-*audit-log-path=.*"));
        return arguments.stream()
                .filter(argument -> !argument.matches(hasLog ? "-*audit-webhook-.*" : "-*audit-.*"))
                .toList();
    }

    static boolean hasDefaultTarget(Settings settings) {
        return !settings.isOn(DISABLE_DEFAULT) && !settings.isOn(DRILL);
    }

    static BackupSettings read(Settings settings) {
        Set<BackupTarget> targets = new LinkedHashSet<>();
        for (String text : settings.list(TARGET)) {
            try {
                var target = new BackupTarget(text);
                S3Options s3 = new SnapshotSettingsReader(settings).s3();
                if (target.isS3() && s3.secret().isEmpty()) {
                    var _ = target.s3Settings(s3);
                }
                targets.add(target);
            } catch (IllegalArgumentException e) {
                settings.problem(String.valueOf(e.getMessage()));
            }
        }
        boolean hasDefault = hasDefaultTarget(settings) && targets.add(BackupTarget.PEERS);
        int kibibytes = settings.get(BANDWIDTH);
        if (kibibytes != 0 && kibibytes < MIN_KIBIBYTES) {
            settings.problem("--backup-bandwidth-limit must be 0, or at least " + MIN_KIBIBYTES);
        }
        Duration timeout = settings.get(TIMEOUT);
        if (timeout.isZero() || timeout.compareTo(Duration.ofDays(2)) > 0) {
            settings.problem("--backup-timeout must be above 0 and at most 48h");
        }
        List<String> ignored = settings.list(IGNORED);
        if (!ignored.stream().allMatch(id -> id.equals(SiteIdentity.ALL) || id.matches("[0-9a-f]{12}"))) {
            settings.problem(
                    "--ignore-backups-of must be all, or the 12 hex digits with which the status or the console names a cluster");
        }
        return new BackupSettings(
                List.copyOf(targets),
                hasDefault,
                settings.isOn(DISABLE_SCHEDULE) ? "" : settings.find(CRON).orElse(BackupSettings.SPREAD),
                settings.find(RETENTION)
                        .map(count -> BackupRetention.ofCount(Math.max(0, count)))
                        .orElse(BackupRetention.DEFAULT),
                kibibytes * 1024L,
                timeout,
                settings.get(NodeOptions.CONFIG).toAbsolutePath(),
                settings.isOn(DRILL),
                settings.isOn(RESTORE_REPLACED),
                new SiteIdentity(
                        settings.find(ServerOptions.SITE_NAME).orElse("").strip(), ignored));
    }
}
