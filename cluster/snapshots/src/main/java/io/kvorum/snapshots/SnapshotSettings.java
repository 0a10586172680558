package io.kvorum.snapshots;

import java.nio.file.Path;
import java.time.Duration;

/**
 * The schedule and location of this server's snapshots.
 *
 * @param isScheduled true if scheduled snapshots are enabled
 * @param prefix the first part of the names of scheduled snapshots
 * @param cron five fields, in the system's time zone
 * @param retention the number of snapshots kept per prefix
 * @param isForS3 true if they are also uploaded to S3
 * @param isOwnDirectory true for the default directory, which is created if it is missing
 * @param serverDirectory contains the token, the snapshot history and the files of a restore test
 * @param restoreTestInterval the time between two restore tests; zero disables them
 */
public record SnapshotSettings(
        boolean isScheduled,
        String prefix,
        String cron,
        int retention,
        Path directory,
        boolean isOwnDirectory,
        boolean isCompressed,
        boolean isForS3,
        S3Options s3,
        Path serverDirectory,
        Duration restoreTestInterval) {}
