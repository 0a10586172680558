package io.kvorum.backups.repository;

import io.kvorum.backups.repository.HiddenMark.Reason;
import io.kvorum.nodestate.replaced.Grounds;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which backups are hidden, shown again and deleted. A backup is hidden for a grace period before it is deleted, so that no single
 * setting, clock or command destroys history. Pure.
 */
public record PrunePlan(
        Map<BackupManifest, Reason> hide, List<BackupManifest> show, Map<BackupManifest, Grounds> delete) {
    /** Bounds the backups that a schedule with several backups a day keeps hidden. */
    static final int MAX_HIDDEN = 50;

    /**
     * A target as one writer sees it.
     *
     * @param all the backups of all clusters, newest first
     * @param needed the names of the backups that a restore waits for
     */
    public record View(
            List<BackupManifest> all,
            Map<BackupManifest, HiddenMark> marks,
            BackupHistory history,
            Collection<String> needed,
            Instant now) {}

    public static PrunePlan of(View view, BackupRetention retention) {
        var plan = new PrunePlan(new LinkedHashMap<>(), new ArrayList<>(), new LinkedHashMap<>());
        List<BackupManifest> line = view.history().line();
        List<BackupManifest> managed = view.history().managed(view.now());
        List<BackupManifest> expired = view.history().expired(retention, view.needed(), view.now());
        for (BackupManifest backup : view.all()) {
            HiddenMark mark = view.marks().get(backup);
            if (mark == null) {
                if (expired.contains(backup)) {
                    plan.hide.put(backup, Reason.EXPIRED);
                }
            } else if (mark.reason() == Reason.EXPIRED) {
                if (expired.contains(backup)) {
                    plan.advance(backup, mark, view);
                } else if (managed.contains(backup)) {
                    plan.show.add(backup);
                }
            } else if (line.contains(backup)) {
                plan.show.add(backup); // The writer that hid it was wrong: this one is alive.
            } else if (isAbandoned(backup, mark, view, line)) {
                plan.advance(backup, mark, view);
            }
        }
        return plan;
    }

    /** Returns true if no other writer of the backup's cluster has saved a backup since it was hidden. */
    private static boolean isAbandoned(BackupManifest backup, HiddenMark mark, View view, List<BackupManifest> line) {
        return view.history().all().contains(backup) == (mark.reason() == Reason.OTHER_WRITER)
                && !view.needed().contains(backup.name())
                && view.all().stream()
                        .filter(each -> each.cluster().equals(backup.cluster()) && each.sequence() > mark.sequence())
                        .allMatch(line::contains);
    }

    private void advance(BackupManifest backup, HiddenMark mark, View view) {
        if (mark.time().isAfter(view.now().plus(Duration.ofDays(1)))) {
            hide.put(backup, mark.reason()); // A wrong clock has written the mark.
        } else if (view.history().hasOutlasted(mark.time(), mark.sequence(), view.now())) {
            delete.put(backup, new Grounds.GracePeriod(Duration.between(mark.time(), view.now())));
        }
    }

    /**
     * Returns the plan after a new backup. Beyond {@link #MAX_HIDDEN}, one expiring backup is deleted in exchange for the new one, if a
     * later backup of the same day remains.
     */
    public PrunePlan bounded(View view) {
        var plan = new PrunePlan(new LinkedHashMap<>(hide), show, new LinkedHashMap<>(delete));
        List<BackupManifest> line = view.history().line();
        long hidden = line.stream()
                .filter(each -> view.marks().containsKey(each) && !show.contains(each) && !delete.containsKey(each))
                .count();
        hide.keySet().stream()
                .filter(each -> hidden >= MAX_HIDDEN && !view.marks().containsKey(each))
                .filter(each -> line.stream().anyMatch(later -> !delete.containsKey(later) && follows(later, each)))
                .findFirst()
                .ifPresent(surplus -> {
                    plan.hide.remove(surplus);
                    plan.delete.put(
                            surplus, new Grounds.Retention("one backup a day beyond " + MAX_HIDDEN + " hidden"));
                });
        return plan;
    }

    private static boolean follows(BackupManifest later, BackupManifest earlier) {
        return later.sequence() > earlier.sequence()
                && later.time()
                        .truncatedTo(ChronoUnit.DAYS)
                        .equals(earlier.time().truncatedTo(ChronoUnit.DAYS));
    }
}
