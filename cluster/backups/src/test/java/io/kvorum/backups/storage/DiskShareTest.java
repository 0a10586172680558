package io.kvorum.backups.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.model.linux.DiskThresholds;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DiskShareTest {
    private static final long GIB = 1L << 30;
    private static final long DISK = 100 * GIB;
    private static final DiskShare.Rules DEFAULT = new DiskShare.Rules(DiskThresholds.DEFAULT, true);

    @Test
    void onlyTheDefaultTargetIsLimitedToAQuarter() {
        assertThat(DEFAULT.apply(20 * GIB, 70 * GIB, DISK).spareBytes()).isEqualTo(5 * GIB);
        assertThat(DiskShare.Rules.CONFIGURED.apply(40 * GIB, 50 * GIB, DISK).spareBytes())
                .isGreaterThan(42 * GIB);
    }

    @Test
    void backupsGiveWayBeforeImagesAreCollected() {
        assertThat(DEFAULT.apply(10 * GIB, 16 * GIB, DISK).spareBytes()).isNegative();
        assertThat(DEFAULT.isTight(16 * GIB, DISK)).isTrue();
        assertThat(DEFAULT.isTight(17 * GIB, DISK)).isFalse();
    }

    @Test
    void aDiskThatOtherDataHasTakenBeyondImageCollectionStillGetsBackups() {
        assertThat(DEFAULT.apply(GIB, 12 * GIB, DISK).spareBytes()).isBetween(4 * GIB, 5 * GIB);
    }

    @Test
    void backupsGiveWayOnlyIfThatMakesRoom() {
        assertThat(new DiskShare(50, 10, 90).toFree(30)).isZero();
        assertThat(new DiskShare(50, -20, 60).toFree(30)).isEqualTo(20);
        assertThat(new DiskShare(50, -40, 40).toFree(30)).isZero();
        assertThat(new DiskShare(50, -90, -10).toFree(30)).isEqualTo(30);
        assertThat(new DiskShare(50, -120, -40).toFree(30)).isZero();
    }

    @Test
    void spaceIsUrgentHalfwayToAnEviction() {
        assertThat(new DiskShare(50, -20, 60).isUrgent()).isFalse();
        assertThat(new DiskShare(50, -41, 39).isUrgent()).isTrue();
    }

    @Test
    void theSpareSpaceCrossesNoThreshold() {
        var random = new Random(1);
        for (int i = 0; i < 10_000; i++) {
            long disk = random.nextLong(GIB, 500 * GIB);
            long free = random.nextLong(disk);
            long used = random.nextLong(disk - free);
            var thresholds =
                    new DiskThresholds(random.nextLong(disk / 4), random.nextDouble(0.3), random.nextDouble(0.5));

            long spare = new DiskShare.Rules(thresholds, true)
                    .apply(used, free, disk)
                    .spareBytes();

            assertThat(used + spare).isLessThanOrEqualTo(disk / 4);
            assertThat(free - spare).isGreaterThanOrEqualTo(thresholds.eviction(disk) + (256 << 20));
            if (free > thresholds.imageGc(disk)) {
                assertThat(free - spare).isGreaterThan(thresholds.imageGc(disk));
            }
        }
    }
}
