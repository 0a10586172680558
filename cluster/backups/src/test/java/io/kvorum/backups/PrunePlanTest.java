package io.kvorum.backups;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.backups.repository.BackupHistory;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.repository.HiddenMark;
import io.kvorum.backups.repository.HiddenMark.Reason;
import io.kvorum.backups.repository.PrunePlan;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PrunePlanTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final List<BackupManifest> backups = new ArrayList<>();
    private final Map<BackupManifest, HiddenMark> marks = new HashMap<>();
    private BackupRetention retention = BackupRetention.DEFAULT;
    private Instant now = Samples.NOW;
    private String cluster = "site";
    private String writer = "";
    private long sequence;

    @Test
    void aCountKeepsTheWeeklyAndMonthlyBackups() {
        save(400, DAY);
        List<BackupManifest> before = visible();

        retention = BackupRetention.ofCount(30);
        save(20, DAY);

        assertThat(visible()).containsAll(before.subList(0, 10));
        assertThat(Duration.between(visible().getLast().time(), now).toDays()).isGreaterThan(300);
    }

    @Test
    void raisingALoweredCountBringsTheBackupsBack() {
        retention = BackupRetention.ofCount(30);
        save(60, DAY);
        List<BackupManifest> before = visible().subList(0, 16);

        retention = BackupRetention.ofCount(3);
        save(13, DAY);
        assertThat(visible()).doesNotContain(before.get(2), before.get(3));
        retention = BackupRetention.ofCount(30);
        save(1, DAY);

        assertThat(visible()).containsAll(before);
    }

    @Test
    void aHiddenBackupIsDeletedAfterItsGracePeriod() {
        save(15, DAY);
        BackupManifest hidden = saveUntilOneIsHidden();

        save(14, DAY);
        assertThat(backups).contains(hidden);
        save(1, DAY);
        assertThat(backups).doesNotContain(hidden);
    }

    @Test
    void aClockThatJumpsEndsNoGracePeriod() {
        save(15, DAY);
        BackupManifest hidden = saveUntilOneIsHidden();

        save(5, Duration.ofDays(1000));

        assertThat(backups).contains(hidden);
    }

    @Test
    void aMarkFromTheFutureIsRenewed() {
        save(20, DAY);
        now = now.plus(Duration.ofDays(1000));
        BackupManifest hidden = saveUntilOneIsHidden();
        now = now.minus(Duration.ofDays(1000));

        save(16, DAY);

        assertThat(backups).doesNotContain(hidden);
    }

    @Test
    void aBurstOfOnDemandBackupsDeletesNoEarlierOneAndStaysBounded() {
        for (int day = 0; day < 14; day++) {
            save(DAY, BackupManifest.ON_DEMAND);
        }
        List<BackupManifest> before = List.copyOf(backups);

        for (int burst = 0; burst < 300; burst++) {
            save(Duration.ofSeconds(10), BackupManifest.ON_DEMAND);
        }

        assertThat(backups).containsAll(before).hasSizeLessThan(70);
    }

    @Test
    void aCopysBackupsAreDeletedOnlyAfterItHasStayedSilent() {
        List<BackupManifest> ofCopy = saveWithCopy();
        ofCopy.forEach(each -> hide(each, Reason.OTHER_WRITER));
        assertThat(view().history().visibleRivals()).isEmpty();

        save(14, DAY);
        assertThat(backups).containsAll(ofCopy);
        save(1, DAY);
        assertThat(backups).doesNotContainAnyElementsOf(ofCopy);
    }

    @Test
    void aWriterShowsItsOwnBackupsAgain() {
        List<BackupManifest> ofCopy = saveWithCopy();
        ofCopy.forEach(each -> hide(each, Reason.OTHER_WRITER));

        writer = "copy";
        save(1, DAY);
        writer = "";
        save(30, DAY);

        assertThat(visible()).containsAll(ofCopy);
    }

    @Test
    void aNeighbourDeletesNothingThatAnotherClusterHasHidden() {
        save(20, DAY);
        saveWithCopy().forEach(each -> hide(each, Reason.OTHER_WRITER));
        List<BackupManifest> before = List.copyOf(backups);

        cluster = "neighbour";
        save(60, DAY);

        assertThat(backups).containsAll(before);
    }

    private List<BackupManifest> saveWithCopy() {
        save(2, DAY);
        writer = "copy";
        save(2, DAY);
        List<BackupManifest> ofCopy = List.copyOf(backups.subList(0, 2));
        writer = "";
        save(1, DAY);
        return ofCopy;
    }

    private BackupManifest saveUntilOneIsHidden() {
        List<BackupManifest> before = visible();
        while (visible().containsAll(before)) {
            save(1, DAY);
        }
        return before.stream().filter(marks::containsKey).findFirst().orElseThrow();
    }

    private void save(int count, Duration interval) {
        for (int each = 0; each < count; each++) {
            save(interval, sequence);
        }
    }

    private void save(Duration interval, long slot) {
        now = now.plus(interval);
        var context = new BackupManifest.Context(view().history().writer(), List.of(), List.of(), List.of(), "");
        backups.addFirst(
                new BackupManifest(1, "b" + ++sequence, cluster, sequence, now, slot, true, List.of(), context));
        PrunePlan plan = PrunePlan.of(view(), retention).bounded(view());
        plan.show().forEach(marks::remove);
        plan.hide().forEach(this::hide);
        backups.removeAll(plan.delete().keySet());
    }

    private void hide(BackupManifest backup, Reason reason) {
        marks.put(backup, new HiddenMark(backup.name(), reason, now, sequence));
    }

    private PrunePlan.View view() {
        List<BackupManifest> own =
                backups.stream().filter(each -> each.cluster().equals(cluster)).toList();
        return new PrunePlan.View(
                backups, marks, BackupHistory.of(own, writer, "", now).withHidden(marks.keySet()), List.of(), now);
    }

    private List<BackupManifest> visible() {
        return backups.stream().filter(each -> !marks.containsKey(each)).toList();
    }
}
