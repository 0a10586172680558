package io.kvorum.backups.repository;

import java.time.Duration;

/**
 * The part of a repository's data that a test reads. restic assigns each pack to a part by its ID.
 *
 * @param number from 1 to {@code count}
 */
public record DataPart(int number, int count) {
    public static final DataPart ALL = new DataPart(1, 1);

    /** Providers allow downloads of about the stored size each month, and a test also reads the indexes. */
    private static final Duration CYCLE = Duration.ofDays(8 * 7);

    /** The limit of restic. */
    private static final int MAX_PARTS = 256;

    /** Returns the part that follows this number of passed tests. */
    public static DataPart after(long passedTests, Duration interval) {
        int count = Math.clamp(Math.ceilDiv(CYCLE.toSeconds(), Math.max(1, interval.toSeconds())), 1, MAX_PARTS);
        return new DataPart(Math.floorMod(passedTests, count) + 1, count);
    }

    String option() {
        return equals(ALL) ? "--read-data" : "--read-data-subset=%d/%d".formatted(number, count);
    }
}
