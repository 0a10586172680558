package io.kvorum.backups.state;

import io.kvorum.backups.repository.BackupHistory;
import io.kvorum.backups.repository.DataLoss;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.membership.SharedRecord;
import io.kvorum.restic.BackupFailed;
import io.kvorum.snapshot.schedule.SaveRules;
import io.kvorum.store.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The latest results for one target. They drive the schedule and the health reports; restores read only the target.
 *
 * @param slot the scheduled time, in epoch seconds, that the last complete backup satisfied
 * @param savedAt the time of the last backup of the cluster's data; the epoch if there is none
 * @param mark identifies the token that opens the target
 * @param volumes the last good copy of each existing volume, by its name
 * @param damaged the repositories that get no further backups
 * @param sequence the highest number that this cluster has given to a backup; 0 if it is unknown
 * @param otherWriter the newest backup of a second writer; empty if there is none
 * @param losses those that are open
 */
public record TargetState(
        long slot,
        Instant savedAt,
        Attempt backup,
        Attempt test,
        String mark,
        Map<String, Copy> volumes,
        List<String> damaged,
        long sequence,
        String otherWriter,
        List<DataLoss> losses) {
    public static final TargetState INITIAL = new TargetState(
            Long.MIN_VALUE, Instant.EPOCH, Attempt.NONE, Attempt.NONE, "", Map.of(), List.of(), 0, "", List.of());

    private static final int MAX_DAMAGED = 1000;
    private static final int MAX_LOSSES = 200;

    /** A volume's backup. */
    public record Copy(Instant time, String consistency) {}

    /** @param failures the number of consecutive failures, the last of which is {@code error} */
    public record Attempt(Instant time, int failures, String error) {
        static final Attempt NONE = new Attempt(Instant.EPOCH, 0, "");

        public Attempt next(Instant now, List<String> problems) {
            String more = problems.size() > 1 ? " (and %d more)".formatted(problems.size() - 1) : "";
            return problems.isEmpty()
                    ? new Attempt(now, 0, "")
                    : new Attempt(now, failures + 1, BackupFailed.oneLine(problems.getFirst()) + more);
        }

        /** Also returns true if the clock was set back by that much. */
        public boolean isOlderThan(Duration age, Instant now) {
            return SaveRules.hasPassed(age, time, now);
        }
    }

    public static SharedRecord<TargetState> in(Store store, BackupTarget target) {
        return BackupRecords.of(store, "targets", target, TargetState.class, INITIAL);
    }

    public TargetState saved(Instant time, Map<String, Copy> copies) {
        return new TargetState(slot, time, backup, test, mark, copies, damaged, sequence, otherWriter, losses);
    }

    public TargetState attempted(Instant now, List<String> problems) {
        return new TargetState(
                slot, savedAt, backup.next(now, problems), test, mark, volumes, damaged, sequence, otherWriter, losses);
    }

    public TargetState withSlot(long done) {
        return new TargetState(done, savedAt, backup, test, mark, volumes, damaged, sequence, otherWriter, losses);
    }

    public TargetState withMark(String current) {
        return new TargetState(slot, savedAt, backup, test, current, volumes, damaged, sequence, otherWriter, losses);
    }

    public TargetState withSequence(long used) {
        return new TargetState(
                slot, savedAt, backup, test, mark, volumes, damaged, Math.max(sequence, used), otherWriter, losses);
    }

    public TargetState with(BackupHistory history) {
        return new TargetState(
                slot,
                savedAt,
                backup,
                test,
                mark,
                volumes,
                damaged,
                sequence,
                history.visibleRivals().stream()
                        .findFirst()
                        .map(rival -> "%s, from %s"
                                .formatted(rival.name(), rival.writer().describe()))
                        .orElse(""),
                history.losses().stream().limit(MAX_LOSSES).toList());
    }

    public TargetState tested(Instant now, List<String> problems) {
        return new TargetState(
                slot, savedAt, backup, test.next(now, problems), mark, volumes, damaged, sequence, otherWriter, losses);
    }

    /** New damage makes a backup due at once. */
    public TargetState withDamage(List<String> found) {
        return new TargetState(
                damaged.containsAll(found) ? slot : INITIAL.slot,
                savedAt,
                backup,
                test,
                mark,
                volumes,
                Stream.concat(found.stream(), damaged.stream())
                        .distinct()
                        .limit(MAX_DAMAGED)
                        .toList(),
                sequence,
                otherWriter,
                losses);
    }
}
