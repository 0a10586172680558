package io.kvorum.backups;

import io.kvorum.backups.repository.BackupRetention;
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
 * @param bytesPerSecond 0 for no limit
 * @param timeout for one node's part of a backup or restore
 * @param configFile the server's configuration file, which is part of a backup
 * @param isDrill true if the cluster only reads its targets
 */
public record BackupSettings(
        List<BackupTarget> targets,
        String cron,
        BackupRetention retention,
        long bytesPerSecond,
        Duration timeout,
        Path configFile,
        boolean isDrill) {
    Optional<CronTimes> schedule() {
        return cron.isEmpty() ? Optional.empty() : Optional.of(CronTimes.parse(cron, ZoneId.systemDefault()));
    }
}
