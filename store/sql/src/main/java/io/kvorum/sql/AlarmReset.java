package io.kvorum.sql;

import io.kvorum.sql.table.MetadataTables.Fact;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Disarms the NOSPACE alarm when the data is well below the quota again. Used only by the maintenance thread. */
final class AlarmReset {
    private static final Logger LOG = LoggerFactory.getLogger(AlarmReset.class);
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    /** The fraction of the quota below which the alarm is disarmed. The margin keeps the next few writes from raising the alarm again. */
    private static final double DISARM_BELOW_QUOTA = 0.8;

    private final Writer writer;
    private final long quotaBytes;
    private final InstantSource clock;
    private Instant checkedAt;

    AlarmReset(Writer writer, long quotaBytes, InstantSource clock) {
        this.writer = writer;
        this.quotaBytes = quotaBytes;
        this.clock = clock;
        this.checkedAt = clock.instant();
    }

    /** Checks whether the alarm can be disarmed, at most once a minute. */
    void check() {
        Instant now = clock.instant();
        if (quotaBytes == SqlSettings.NO_QUOTA
                || Duration.between(checkedAt, now).abs().compareTo(INTERVAL) < 0) {
            return;
        }
        checkedAt = now;
        boolean isDisarmed = writer.write(turn -> {
            boolean isObsolete = turn.facts().read(Fact.NO_SPACE) != 0
                    && turn.table().dialect().usedBytes(turn.table().connection()) < DISARM_BELOW_QUOTA * quotaBytes;
            if (isObsolete) {
                turn.facts().write(Fact.NO_SPACE, 0);
            }
            return isObsolete;
        });
        if (isDisarmed) {
            LOG.atInfo()
                    .addKeyValue("quota-bytes", quotaBytes)
                    .log("the database is below its quota again; disarmed the NOSPACE alarm");
        }
    }
}
