package io.kvorum.backups;

import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupHistory;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupPruner;
import io.kvorum.backups.repository.BackupRetention;
import io.kvorum.backups.repository.DataLoss;
import io.kvorum.backups.repository.HiddenMark;
import io.kvorum.backups.repository.HiddenMark.Reason;
import io.kvorum.backups.repository.PrunePlan;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.repository.SpaceRecovery;
import io.kvorum.backups.state.BackupRecords;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.membership.SharedRecord;
import io.kvorum.nodestate.replaced.Grounds;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Hides and deletes the backups of one open target. Except for {@link #hidden}, the caller holds the backup lock. */
record Pruning(BackupContext context, BackupCatalogue catalogue, Consumer<String> progress) {
    /** @param backup the name of the failed backup for which old ones were last deleted */
    record RoomMade(String backup) {}

    /** Returns the hidden backups, newest first, without those that the present settings show again. */
    List<BackupManifest> hidden() throws IOException {
        List<BackupManifest> hidden = new ArrayList<>(catalogue.marks().keySet());
        hidden.removeAll(PrunePlan.of(view(), context.settings().retention()).show());
        return hidden;
    }

    /** Runs after each backup, and returns the problems. */
    List<String> applyRetention() throws IOException, InterruptedException {
        PrunePlan.View view = view();
        return apply(PrunePlan.of(view, context.settings().retention()).bounded(view), view, false);
    }

    /** Runs {@code k3s backup prune}. Only a name of this cluster's backups or an explicit retention deletes at once. */
    BackupOperations.Outcome prune(BackupRequest request) throws IOException, InterruptedException {
        PrunePlan.View view = view();
        PrunePlan plan = plan(request, view);
        List<BackupManifest> hidden = List.copyOf(plan.hide().keySet());
        List<BackupManifest> all = new ArrayList<>(hidden);
        all.addAll(plan.delete().keySet());
        boolean runs = !request.dryRun() && (request.name().isEmpty() || !all.isEmpty());
        return new BackupOperations.Outcome(all, runs ? apply(plan, view, true) : List.of(), hidden);
    }

    /** Returns this cluster's backups that have the claim's data, or name its loss. */
    List<BackupManifest> backupsWith(String claim) throws IOException {
        return catalogue.backupsOf(context.server().clusterId()).stream()
                .filter(each -> !each.without(claim).equals(each))
                .toList();
    }

    /** Erases one claim's data from all backups, which keep the rest. A second run completes an interrupted one. */
    BackupOperations.Outcome erase(String claim) throws IOException, InterruptedException {
        BackupHistory history = context.history(catalogue);
        Map<BackupManifest, HiddenMark> marks = catalogue.marks();
        Map<BackupManifest, Grounds> originals = new LinkedHashMap<>();
        for (BackupManifest backup : backupsWith(claim)) {
            progress.accept("rewriting " + backup.name());
            catalogue.saveChanged(backup, backup.without(claim));
            originals.put(backup, new Grounds.Command("k3s backup erase --backups --claim " + claim));
        }
        List<String> problems = new ArrayList<>(delete(originals, history, true));
        for (String server :
                catalogue.target().absentOf(context.server().serverNames().get())) {
            problems.add("server %s does not respond, and may still have the data; run the command again later"
                    .formatted(server));
        }
        for (BackupManifest backup : originals.keySet()) {
            if (marks.containsKey(backup)) {
                catalogue.hide(
                        backup.without(claim),
                        marks.get(backup).reason(),
                        marks.get(backup).time());
            }
        }
        return new BackupOperations.Outcome(List.copyOf(originals.keySet()), problems, List.of());
    }

    private PrunePlan plan(BackupRequest request, PrunePlan.View view) {
        var plan = new PrunePlan(new LinkedHashMap<>(), List.of(), new LinkedHashMap<>());
        BackupHistory history = view.history();
        Integer count = request.retention();
        if (!request.name().isEmpty()) {
            for (BackupManifest named : catalogue.named(request.name()).stream().toList()) {
                if (history.all().contains(named)) {
                    plan.delete().put(named, new Grounds.Command("k3s backup prune " + named.name()));
                } else {
                    plan.hide().put(named, Reason.OTHER_CLUSTER);
                }
            }
        } else if (request.operation().equals("prune-other-writers")) {
            history.rivals().forEach(rival -> plan.hide().put(rival, Reason.OTHER_WRITER));
        } else if (count != null) {
            BackupRetention.only(count)
                    .expired(history.managed(view.now()), view.needed())
                    .forEach(each -> plan.delete().put(each, new Grounds.Command("k3s backup prune --retention")));
        } else {
            return PrunePlan.of(view, context.settings().retention());
        }
        return plan;
    }

    /**
     * After a full target has rejected volumes, deletes the fewest expired, and then weekly and monthly backups that make room for them.
     * It does so once until they fit, because other files may take the space again.
     */
    void makeRoom() throws IOException, InterruptedException {
        if (target().isS3() || target().isPeers()) {
            return;
        }
        PrunePlan.View view = view();
        BackupHistory history = view.history();
        List<BackupManifest> failed = history.line().stream()
                .takeWhile(each -> each.volumes().stream().anyMatch(volume -> volume.neededBytes() > 0))
                .toList();
        SharedRecord<RoomMade> record =
                BackupRecords.of(context.server().store(), "room", target(), RoomMade.class, new RoomMade(""));
        if (failed.isEmpty()
                || failed.stream()
                        .map(BackupManifest::name)
                        .anyMatch(record.read().backup()::equals)) {
            return;
        }
        BackupRetention retention = context.settings().retention();
        List<BackupManifest> expired = history.expired(retention, view.needed(), view.now());
        List<BackupManifest> candidates =
                history.expired(BackupRetention.only(retention.count()), view.needed(), view.now()).reversed().stream()
                        .filter(each -> !isHiddenByCommand(view.marks().get(each)))
                        .sorted(Comparator.comparing(each -> !expired.contains(each)))
                        .toList();
        Map<BackupManifest, Grounds> selected = new LinkedHashMap<>();
        new SpaceRecovery(catalogue)
                .select(failed.getFirst(), candidates)
                .forEach(each -> selected.put(each, new Grounds.DiskPressure()));
        if (!selected.isEmpty()) {
            record.update(_ -> new RoomMade(failed.getFirst().name()));
        }
        // Also without a backup to delete, this discards the rejected upload.
        delete(selected, history, true).forEach(progress);
    }

    /** Returns the backups that may give way on a server's disk: the expired ones first, then the oldest, and no last copy that is protected. */
    List<BackupManifest> expendable() throws IOException {
        PrunePlan.View view = view();
        List<BackupManifest> line = view.history().line();
        List<BackupManifest> candidates = new ArrayList<>(view.history().managed(view.now()));
        List<String> pinned = view.history().losses().stream()
                .filter(loss -> context.protects(target(), loss))
                .map(DataLoss::backup)
                .toList();
        candidates.removeIf(each -> view.needed().contains(each.name()) || pinned.contains(each.name()));
        for (BackupManifest newest : line.stream().limit(1).toList()) {
            candidates.remove(newest);
            for (SavedVolume volume : newest.volumes()) {
                if (!volume.source().excluded()) {
                    candidates.removeAll(lastCopies(line, volume.name()));
                }
            }
        }
        return candidates.reversed().stream()
                .filter(each -> !isHiddenByCommand(view.marks().get(each)))
                .sorted(Comparator.comparing(each -> !view.marks().containsKey(each)))
                .toList();
    }

    /** Returns the newest copy, the newest consistent one, and the newest whose server is reachable. */
    private List<BackupManifest> lastCopies(List<BackupManifest> line, String volume) throws IOException {
        List<BackupManifest> last = new ArrayList<>();
        BackupRetention.newestWith(line, volume, SavedVolume::hasData).ifPresent(last::add);
        BackupRetention.newestWith(line, volume, SavedVolume::hasGoodData).ifPresent(last::add);
        for (BackupManifest backup : line) {
            Optional<SavedVolume> copy = backup.volume(volume);
            if (copy.isPresent() && catalogue.locate(copy.get()).isPresent()) {
                last.add(backup);
                break;
            }
        }
        return last;
    }

    /** Deletes these backups, and the remains of rejected uploads. */
    void giveWay(List<BackupManifest> backups) throws IOException, InterruptedException {
        Map<BackupManifest, Grounds> selected = new LinkedHashMap<>();
        backups.forEach(each -> selected.put(each, new Grounds.DiskPressure()));
        deleteAndRecord(selected, true);
    }

    /** Deletes the expendable backups of a target without volumes, except for the listed on-demand ones. */
    void expireAtRest(Duration elapsed) throws IOException, InterruptedException {
        Map<BackupManifest, HiddenMark> marks = catalogue.marks();
        Map<BackupManifest, Grounds> selected = new LinkedHashMap<>();
        expendable().stream()
                .filter(each -> each.slot() != BackupManifest.ON_DEMAND || marks.containsKey(each))
                .forEach(each -> selected.put(each, new Grounds.GracePeriod(elapsed)));
        deleteAndRecord(selected, false);
    }

    private void deleteAndRecord(Map<BackupManifest, Grounds> selected, boolean isThorough)
            throws IOException, InterruptedException {
        delete(selected, context.history(catalogue), isThorough).forEach(progress);
        BackupHistory history = context.history(catalogue);
        context.state(target()).update(state -> state.with(history));
    }

    private static boolean isHiddenByCommand(@Nullable HiddenMark mark) {
        return mark != null && mark.reason() != Reason.EXPIRED;
    }

    private List<String> apply(PrunePlan plan, PrunePlan.View view, boolean isThorough)
            throws IOException, InterruptedException {
        for (BackupManifest backup : plan.show()) {
            catalogue.show(backup);
        }
        for (Map.Entry<BackupManifest, Reason> each : plan.hide().entrySet()) {
            progress.accept("hiding " + each.getKey().name());
            catalogue.hide(each.getKey(), each.getValue(), view.now());
        }
        return delete(plan.delete(), view.history(), isThorough);
    }

    private List<String> delete(Map<BackupManifest, Grounds> backups, BackupHistory history, boolean isThorough)
            throws IOException, InterruptedException {
        var pruner = new BackupPruner(
                catalogue,
                context.state(target()).read().damaged(),
                history.isAlone(context.server().now()),
                progress);
        List<String> problems = pruner.delete(backups, context.server().clusterId(), isThorough);
        context.state(target()).update(state -> state.withDamage(pruner.damaged()));
        return problems;
    }

    private PrunePlan.View view() throws IOException {
        return new PrunePlan.View(
                catalogue.backups(),
                catalogue.marks(),
                context.history(catalogue),
                context.restores().read().waiting().stream()
                        .map(request -> request.source().backup())
                        .toList(),
                context.server().now());
    }

    private BackupTarget target() {
        return catalogue.target().target();
    }
}
