package io.kvorum.backups;

import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.snapshot.schedule.CronTimes;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;

/**
 * The backup flags of a server.
 *
 * @param cron empty if the schedule is disabled
 * @param retention the number of scheduled backups, and of on-demand ones, to keep; 0 keeps all
 * @param bytesPerSecond 0 for no limit
 * @param timeout for one node's part of a backup or restore
 * @param configFile the server's configuration file, which is part of a backup
 */
public record BackupSettings(
        List<BackupTarget> targets,
        String cron,
        int retention,
        long bytesPerSecond,
        Duration timeout,
        Path configFile) {
    Optional<CronTimes> schedule() {
        return cron.isEmpty() ? Optional.empty() : Optional.of(CronTimes.parse(cron, ZoneId.systemDefault()));
    }
}
