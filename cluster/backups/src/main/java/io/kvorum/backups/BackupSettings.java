package io.kvorum.backups;

import io.kvorum.backups.lost.SiteIdentity;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.snapshot.schedule.CronTimes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/**
 * The backup flags of a server.
 *
 * @param targets the configured ones, followed by the default target
 * @param hasDefault true if {@code peers} is a target although it is not configured
 * @param cron empty if the schedule is disabled, or {@link #SPREAD}
 * @param bytesPerSecond 0 for no limit
 * @param timeout for one node's part of a backup or restore
 * @param configFile the server's configuration file, which is part of a backup
 * @param isDrill true if the cluster only reads its targets
 * @param restoresReplaced true to restore the volumes of a replaced server without a command
 */
public record BackupSettings(
        List<BackupTarget> targets,
        boolean hasDefault,
        String cron,
        BackupRetention retention,
        long bytesPerSecond,
        Duration timeout,
        Path configFile,
        boolean isDrill,
        boolean restoresReplaced,
        SiteIdentity site) {
    /** Stands for the default schedule. */
    public static final String SPREAD = "default";

    boolean isNightly() {
        return cron.equals(SPREAD);
    }

    public boolean isDefault(BackupTarget target) {
        return hasDefault && target.isPeers();
    }

    /**
     * By default, a cluster saves each night between 01:00 and 04:00 in the host's time zone. The times differ, so that clusters do not all
     * use one bucket or link at once.
     */
    Optional<CronTimes> schedule(String caHash) {
        return schedule(caHash, ZoneId.systemDefault());
    }

    Optional<CronTimes> schedule(String caHash, ZoneId zone) {
        if (isNightly()) {
            LocalTime time = LocalTime.of(1, 0).plusMinutes(Math.floorMod(caHash.hashCode(), 3 * 60));
            return Optional.of(new CronTimes.Daily(time, zone));
        }
        return cron.isEmpty() ? Optional.empty() : Optional.of(CronTimes.parse(cron, zone));
    }
}
