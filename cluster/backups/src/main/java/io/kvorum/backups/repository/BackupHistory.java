package io.kvorum.backups.repository;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One cluster's backups in a target, as one writer sees them. Pure.
 *
 * <p>Its <i>line</i> is its own backups and those of the clusters from which it was restored. A <i>rival</i> is a backup that another
 * writer has saved since this one began. The rest was written by clusters that ended before.
 *
 * @param all newest first
 * @param confirmed the IDs of the losses that the operator has confirmed
 * @param hidden the backups that have a {@link HiddenMark}
 */
public record BackupHistory(
        List<BackupManifest> all, BackupWriter writer, List<String> confirmed, Set<BackupManifest> hidden) {
    /** A site that is only switched off returns within this time, and this number of backups confirms the clock. */
    private static final Duration PROBATION = Duration.ofDays(14);

    private static final int PROBATION_BACKUPS = 14;

    public BackupHistory(List<BackupManifest> all, BackupWriter writer) {
        this(all, writer, List.of(), Set.of());
    }

    /** Finds the writer in its backups, or starts it after the existing ones. */
    public static BackupHistory of(List<BackupManifest> all, String id, String base, Instant now) {
        Optional<BackupWriter> known = all.stream()
                .map(BackupManifest::writer)
                .filter(each -> each.id().equals(id))
                .findFirst();
        if (known.isPresent() || all.isEmpty()) {
            return new BackupHistory(all, known.orElseGet(() -> new BackupWriter(id, base, 0, now)));
        }
        boolean hasBase = all.stream().anyMatch(each -> each.writer().id().equals(base));
        return new BackupHistory(
                all,
                new BackupWriter(
                        id,
                        hasBase ? base : all.getFirst().writer().id(),
                        all.getFirst().sequence(),
                        now));
    }

    /** Returns the history that ends with this backup. */
    public static BackupHistory until(List<BackupManifest> backups, BackupManifest last) {
        return new BackupHistory(
                backups.stream()
                        .dropWhile(each -> !each.equals(last))
                        .filter(each -> each.cluster().equals(last.cluster()))
                        .toList(),
                last.writer());
    }

    /** Returns the newest backup of each writer, unless another one began after it. There are several if two wrote at the same time. */
    public static List<BackupManifest> heads(List<BackupManifest> all) {
        Set<String> seen = new HashSet<>();
        return all.stream()
                .filter(each -> seen.add(each.writer().id()))
                .filter(head -> all.stream()
                        .noneMatch(other ->
                                other.writer().since() >= head.sequence() && other.sequence() > head.sequence()))
                .toList();
    }

    public BackupHistory withConfirmed(List<String> losses) {
        return new BackupHistory(all, writer, losses, hidden);
    }

    public BackupHistory withHidden(Set<BackupManifest> backups) {
        return new BackupHistory(all, writer, confirmed, backups);
    }

    public BackupHistory withWriter(BackupWriter other) {
        return new BackupHistory(all, other, confirmed, hidden);
    }

    public List<BackupManifest> own() {
        return all.stream()
                .filter(each -> each.writer().id().equals(writer.id()))
                .toList();
    }

    /** Returns the backups from which a restore selects, newest first. */
    public List<BackupManifest> line() {
        List<BackupManifest> line = new ArrayList<>(own());
        Set<String> seen = new HashSet<>(Set.of(writer.id()));
        for (BackupWriter next = writer;
                seen.add(next.base());
                next = line.isEmpty() ? writer : line.getLast().writer()) {
            BackupWriter successor = next;
            all.stream()
                    .filter(each -> each.writer().id().equals(successor.base()) && each.sequence() <= successor.since())
                    .forEach(line::add);
        }
        return line;
    }

    public List<BackupManifest> rivals() {
        return all.stream()
                .filter(each -> !each.writer().id().equals(writer.id()) && each.sequence() > writer.since())
                .toList();
    }

    /** Returns the rivals that no {@code prune --other-writers} has hidden. */
    public List<BackupManifest> visibleRivals() {
        return rivals().stream().filter(each -> !hidden.contains(each)).toList();
    }

    /** Returns true if this is the only writer, so that it may also delete what the earlier ones have written. */
    public boolean isAlone(Instant now) {
        return own().size() == all.size()
                || (hasOutlasted(writer.created(), writer.since(), now) && rivals().isEmpty());
    }

    /** Returns true if both the clock and the backups since that sequence number show that a probation has ended. */
    boolean hasOutlasted(Instant start, long sequence, Instant now) {
        List<BackupManifest> own = own();
        return !own.isEmpty()
                && own.getFirst().sequence() - sequence >= PROBATION_BACKUPS
                && start.plus(PROBATION).isBefore(now);
    }

    /** Returns the backups to which this writer applies its retention. */
    public List<BackupManifest> managed(Instant now) {
        return isAlone(now) ? all : own();
    }

    /** Returns the unconfirmed losses whose last copy still exists, newest first. */
    public List<DataLoss> losses() {
        List<BackupManifest> line = line();
        int recorded =
                (int) line.stream().takeWhile(each -> each.context() == null).count();
        List<DataLoss> losses = line.stream()
                .skip(recorded)
                .findFirst()
                .map(BackupManifest::context)
                .map(BackupManifest.Context::losses)
                .orElse(List.of());
        for (int at = recorded - 1; at >= 0; at--) {
            losses = DataLosses.after(losses, line.subList(at + 1, line.size()), line.get(at));
        }
        Set<String> names = all.stream().map(BackupManifest::name).collect(Collectors.toSet());
        return losses.stream()
                .filter(loss -> names.contains(loss.backup()) && !confirmed.contains(loss.id()))
                .toList();
    }

    /** Returns the backups beyond the retention, except for the last copies of lost data and the named ones. */
    public List<BackupManifest> expired(BackupRetention retention, Collection<String> needed, Instant now) {
        return retention.expired(
                managed(now),
                Stream.concat(needed.stream(), losses().stream().map(DataLoss::backup))
                        .toList());
    }

    /** Returns the losses that a new backup records. */
    public List<DataLoss> lossesWith(BackupManifest next) {
        return DataLosses.after(losses(), line(), next);
    }

    /** Returns the backups that an operator may want instead of the selected one, each with the reason. */
    public List<String> alternativesTo(BackupManifest selected, String claim) {
        List<BackupManifest> line = line();
        return Stream.concat(
                        losses().stream()
                                .filter(loss -> loss.claim().equals(claim)
                                        && !loss.backup().equals(selected.name()))
                                .map(DataLoss::describe),
                        all.stream()
                                .filter(each -> each.sequence() > selected.sequence()
                                        && each.sequence() <= writer.since()
                                        && !line.contains(each))
                                .filter(each -> each.volumeOf(claim)
                                        .filter(SavedVolume::hasData)
                                        .isPresent())
                                .limit(1)
                                .map(each ->
                                        "%s is newer, but from another restore of this cluster".formatted(each.name())))
                .toList();
    }
}
