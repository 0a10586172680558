package io.kvorum.backups;

import io.kvorum.backups.node.NodeJobs;
import io.kvorum.backups.node.PerNode;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.repository.SnapshotCopy;
import io.kvorum.backups.repository.SpaceShares;
import io.kvorum.backups.repository.UploadLog;
import io.kvorum.backups.restore.RestoreRequest;
import io.kvorum.backups.state.TargetState;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Location;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.RepositoryFiles;
import io.kvorum.restic.Restic;
import io.kvorum.restic.ResticFailed;
import io.kvorum.restic.Subtree;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Brings the volumes of one backup into its target: from a copy that a target offers, or else from their nodes. Used once. */
final class VolumeTransfers {
    /**
     * The backup that is being saved.
     *
     * @param earlier the target's backups, newest first
     * @param shares by the server of each location
     * @param holders the hosts for which the repositories were selected, by node name
     */
    record Draft(
            long sequence,
            List<BackupManifest> earlier,
            List<Location> locations,
            Map<String, SpaceShares> shares,
            Map<String, String> holders) {}

    private final BackupContext context;
    private final BackupCatalogue catalogue;
    private final BackupTarget target;
    private final BackupRound round;
    private final Draft draft;
    private final Consumer<String> progress;
    private final ChunkerParameters chunker;
    private final VolumePlacement placement;
    private final Map<String, SavedVolume> results = new ConcurrentHashMap<>();
    /** The volumes of which the target has rejected a file. */
    private final Set<String> rejected = ConcurrentHashMap.newKeySet();

    VolumeTransfers(
            BackupContext context,
            BackupCatalogue catalogue,
            BackupRound round,
            Draft draft,
            Consumer<String> progress) {
        this.context = context;
        this.catalogue = catalogue;
        this.target = catalogue.target().target();
        this.round = round;
        this.draft = draft;
        this.progress = progress;
        this.placement = new VolumePlacement(context, catalogue);
        this.chunker = new ChunkerParameters(context, target);
    }

    /** Returns each entry with its result. */
    List<SavedVolume> run(List<SavedVolume> entries) throws InterruptedException {
        SharedCopies copies = round.copies();
        copies.enter(target, SharedCopies.Phase.SAVING);
        if (!withoutOffer(entries).isEmpty()) {
            copies.awaitNearer(target);
        }
        if (!withoutOffer(entries).isEmpty()) {
            copies.onNodes(() -> saveFromNodes(withoutOffer(entries)));
        }
        copies.enter(target, SharedCopies.Phase.COPYING);
        long start = System.nanoTime();
        for (SavedVolume entry : remaining(entries)) {
            copy(entry, offerFor(entry).orElseThrow(), () -> round.requireTimeToCopy(start));
        }
        if (!remaining(entries).isEmpty()) {
            copies.onNodes(() -> saveFromNodes(remaining(entries)));
        }
        return List.copyOf(results.values());
    }

    private List<SavedVolume> remaining(List<SavedVolume> entries) {
        return entries.stream()
                .filter(entry -> !results.containsKey(entry.name()))
                .toList();
    }

    private List<SavedVolume> withoutOffer(List<SavedVolume> entries) {
        return entries.stream().filter(entry -> offerFor(entry).isEmpty()).toList();
    }

    private Optional<SharedCopies.Offer> offerFor(SavedVolume entry) {
        return round.copies().find(target, entry.name());
    }

    /** Enters no result, so that the node saves the volume again, if restic cannot read the offered copy or it could fill the disk. */
    private void copy(SavedVolume entry, SharedCopies.Offer offer, Runnable check) throws InterruptedException {
        SavedVolume saved = offer.saved();
        try {
            Location location = placement.select(entry, draft.locations());
            if (offer.target().equals(target) && location.has(saved.snapshotFile())) {
                enter(saved);
                return;
            }
            check.run();
            Restic restic = catalogue.target().restic(location, entry.repository(), entry.password());
            if (isTight(location) && ChunkerParameters.wouldDuplicate(offer.restic(), restic)) {
                return;
            }
            progress.accept("copying %s from %s to %s".formatted(entry.claim(), offer.target(), target));
            context.setup().prepareLike(restic, offer.restic());
            SnapshotCopy.run(
                            offer.restic(),
                            saved.result().snapshot(),
                            restic.withFiles(uploads(location, restic, entry)),
                            check)
                    .map(saved.result()::withSnapshot)
                    .ifPresent(result -> enter(new SavedVolume(
                            saved.source(), entry.repository(), entry.password(), saved.time(), result)));
        } catch (ResticFailed e) {
            progress.accept("failed to copy %s from %s: %s".formatted(entry.claim(), offer.target(), e.getMessage()));
        } catch (IOException | EnvironmentFailed e) {
            if (offer.target().equals(target)) {
                enter(saved);
            } else if (target.isPeers() || !BackupFailed.isForSpace(e)) { // Otherwise, the node measures what it needs.
                enter(entry.failed(BackupFailed.describe(e)));
            }
        }
    }

    /** Returns true for a disk without ample space for all volumes of its last backup once more. */
    private boolean isTight(Location location) {
        long bytes = draft.earlier().stream()
                .limit(1)
                .flatMap(backup -> backup.volumes().stream())
                .mapToLong(volume -> volume.result().bytes())
                .sum();
        return !target.isS3() && location.freeBytes() / 2 < bytes;
    }

    private void saveFromNodes(List<SavedVolume> entries) throws InterruptedException {
        List<String> restoring = context.restores().read().waiting().stream()
                .map(RestoreRequest::volume)
                .toList();
        entries.stream()
                .filter(entry -> restoring.contains(entry.name()))
                .forEach(entry -> enter(entry.failed("it is waiting for a restore")));
        PerNode.run(remaining(entries), entry -> entry.source().node(), (node, own) -> {
            if (context.site().isReady(node)) {
                saveFrom(node, own);
            } else {
                own.forEach(entry -> enter(entry.failed(notReady(node))));
            }
        });
    }

    static String notReady(String node) {
        return "node %s is not Ready".formatted(node);
    }

    private void saveFrom(String node, List<SavedVolume> entries) throws InterruptedException {
        Map<SavedVolume, Restic> repositories = new LinkedHashMap<>();
        List<NodeJobs.Assignment> assignments = new ArrayList<>();
        for (SavedVolume entry : entries) {
            try {
                Location location = placement.select(entry, draft.locations());
                Restic restic = catalogue.target().restic(location, entry.repository(), entry.password());
                chunker.prepare(restic, entry);
                assignments.add(new NodeJobs.Assignment(itemFor(entry), uploads(location, restic, entry)));
                repositories.put(entry, restic);
            } catch (IOException | EnvironmentFailed e) {
                enter(entry.failed(BackupFailed.describe(e)));
            }
        }
        if (!context.server().holders().apply(node).equals(draft.holders().get(node))) {
            repositories.keySet().forEach(entry -> enter(entry.failed("another host has joined as node " + node)));
            return;
        }
        progress.accept("saving the volumes of node " + node);
        Iterator<VolumeResult> reported = context.jobs()
                .run(node, NodeJob.Kind.BACKUP, assignments, progress)
                .iterator();
        for (Map.Entry<SavedVolume, Restic> each : repositories.entrySet()) {
            SavedVolume saved = withOpenError(confirmed(each.getKey().with(reported.next()), each.getValue()));
            enter(saved);
            // If the final pass has failed because of this target, the next one can still get a consistent copy.
            if (saved.isSaved() || (saved.hasData() && !rejected.contains(saved.name()))) {
                round.copies().offer(offer(target, saved, each.getValue(), draft.sequence(), true));
            }
        }
    }

    static SharedCopies.Offer offer(
            BackupTarget target, SavedVolume saved, Restic restic, long sequence, boolean isNew) {
        RepositoryFiles files =
                new UploadLog(restic.files()).asOf(sequence, saved.result().snapshot());
        return new SharedCopies.Offer(target, saved, restic.withFiles(files), isNew);
    }

    private NodeJob.Item itemFor(SavedVolume entry) {
        Optional<Instant> elsewhere = context.settings().targets().stream()
                .filter(other -> !other.equals(target))
                .flatMap(other ->
                        Stream.ofNullable(context.state(other).peek().volumes().get(entry.name())))
                .filter(copy -> !copy.consistency().equals(VolumeResult.LIVE))
                .map(TargetState.Copy::time)
                .max(Comparator.naturalOrder());
        List<SavedVolume> copies = draft.earlier().stream()
                .flatMap(backup -> backup.volume(entry.name()).stream())
                .toList();
        Long seconds = round.occasion()
                .freezeWindow(copies, elsewhere, context.server().now())
                .map(Duration::toSeconds)
                .orElse(null);
        return new NodeJob.Item(entry.source().volume(), entry.password(), null, seconds);
    }

    /** A repetition runs no hook and freezes nothing, so its live copy must not hide that those have failed. */
    private SavedVolume withOpenError(SavedVolume saved) {
        if (!saved.isSaved() || saved.hasGoodData()) {
            return saved;
        }
        return draft.earlier().stream()
                .limit(1)
                .filter(backup ->
                        round.occasion().continues(backup, context.server().now()))
                .flatMap(backup -> backup.volume(saved.name()).stream())
                .filter(SavedVolume::hasData)
                .findFirst()
                .map(before ->
                        saved.with(saved.result().withError(before.result().error())))
                .orElse(saved);
    }

    private SavedVolume confirmed(SavedVolume entry, Restic restic) throws InterruptedException {
        try {
            if (!entry.result().error().isEmpty()) {
                new UploadLog(restic.files()).discardIfUnreadable(draft.sequence(), restic);
            }
            boolean isPlausible = entry.hasData()
                    ? restic.files()
                            .size("snapshots/" + entry.result().snapshot())
                            .isPresent()
                    : !entry.result().error().isEmpty();
            return isPlausible ? entry : entry.failed("the node reported a snapshot that the target does not have");
        } catch (IOException | BackupFailed e) {
            return entry.failed(BackupFailed.describe(e));
        }
    }

    private RepositoryFiles uploads(Location location, Restic restic, SavedVolume entry) {
        RepositoryFiles limited = Objects.requireNonNull(draft.shares().get(location.server()))
                .limit(new UploadLog(restic.files()).recording(draft.sequence()), entry, location, round.shortages());
        return new Subtree(limited, "") {
            @Override
            public void write(String name, long length, InputStream content) throws IOException {
                try {
                    super.write(name, length, content);
                } catch (IOException | EnvironmentFailed e) {
                    rejected.add(entry.name());
                    throw e;
                }
            }
        };
    }

    private void enter(SavedVolume volume) {
        results.put(volume.name(), volume);
    }
}
