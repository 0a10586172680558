package io.kvorum.backups;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupHistory;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupWriter;
import io.kvorum.backups.repository.ClusterRepository;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.repository.SpaceShares;
import io.kvorum.backups.state.WriterRecord;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.backups.storage.Location;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.DiskReserve;
import io.kvorum.restic.job.VolumeResult;
import io.kvorum.snapshot.PointInTimeContent;
import io.kvorum.snapshot.SnapshotWriter;
import io.kvorum.snapshot.catalogue.Inspection;
import io.kvorum.snapshot.catalogue.SnapshotCatalogue;
import io.kvorum.snapshots.restore.BundleContent;
import io.kvorum.snapshots.restore.SnapshotBootstrapData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One backup to one target: a snapshot, then the volumes of all nodes, and last the manifest. Used once. */
final class BackupRun {
    /** Keeps the manifest below its size limit, whatever a tenant creates. */
    private static final int MAX_VOLUMES = 1500;

    private static final int MAX_UNSAVED = 100;

    private final BackupContext context;
    private final BackupCatalogue catalogue;
    private final BackupRound round;
    private final Consumer<String> progress;
    private final Map<String, SpaceShares> shares = new HashMap<>();
    private final List<String> problems = new ArrayList<>();
    /** The locations whose cluster repository works. */
    private final List<Location> locations = new ArrayList<>();

    /** The hosts for which the repositories were selected, by node name. */
    private final Map<String, String> holders = new HashMap<>();

    BackupRun(BackupContext context, BackupCatalogue catalogue, BackupRound round, Consumer<String> progress) {
        this.round = round;
        this.context = context;
        this.catalogue = catalogue;
        this.progress = progress;
    }

    List<String> problems() {
        return problems;
    }

    /** A backup is saved even if some volumes fail. A repetition for the same scheduled time saves only those. */
    BackupManifest save() throws IOException, InterruptedException {
        String name = round.occasion().name();
        progress.accept("saving the cluster data to " + catalogue.target().target());
        locations.addAll(catalogue.target().writable());
        BackupHistory history = history();
        onEachLocation(location -> context.prepare(catalogue, location, history));
        long sequence = catalogue.backups().stream()
                        .mapToLong(BackupManifest::sequence)
                        .max()
                        .orElse(0)
                + 1;
        context.state(catalogue.target().target()).update(state -> state.withSequence(sequence));
        var draft = new BackupManifest(
                BackupManifest.FORMAT,
                catalogue.named(name).isPresent() ? name + "-" + sequence : name,
                context.server().clusterId(),
                sequence,
                context.server().now(),
                round.occasion().slot(),
                context.server().content() != null,
                List.of(),
                null);
        writeContent();
        offerEarlierCopies();
        List<SavedVolume> entries = entries(firstVolumes(problems), draft);
        List<SavedVolume> due = included(entries, history);
        onEachLocation(location -> shares.put(location.server(), SpaceShares.of(location, due)));
        List<SavedVolume> saved = new VolumeTransfers(
                        context,
                        catalogue,
                        round,
                        new VolumeTransfers.Draft(sequence, history.line(), locations, shares, holders),
                        progress)
                .run(due);
        BackupManifest manifest = complete(
                draft.withVolumes(Stream.concat(
                                saved.stream(),
                                entries.stream().filter(each -> each.source().excluded()))
                        .sorted(Comparator.comparing(SavedVolume::claim).thenComparing(SavedVolume::name))
                        .toList()),
                history);
        onEachLocation(location -> catalogue.save(location, manifest));
        for (SavedVolume volume : manifest.volumes()) {
            String error = volume.result().error();
            if (!error.isEmpty() && context.isOrphan(catalogue.target().target(), volume.source())) {
                // Its entry stays in the manifest, so that the retention keeps its last copy.
                progress.accept("note: %s is not saved, because its node was deleted".formatted(volume.claim()));
            } else if (!error.isEmpty()) {
                problems.add(volume.claim() + ": " + error);
            }
        }
        return manifest;
    }

    /** A backup with this cluster's identity that it has not written is from a copy of its disk. */
    private BackupHistory history() throws IOException {
        BackupHistory history = context.history(catalogue);
        long last = context.state(catalogue.target().target()).read().sequence();
        if (last == 0 || history.own().stream().allMatch(each -> each.sequence() <= last)) {
            return history;
        }
        WriterRecord renewed = WriterRecord.renew(context.server().store());
        return history.withWriter(new BackupWriter(
                renewed.id(), renewed.base(), last, context.server().now()));
    }

    private BackupManifest complete(BackupManifest manifest, BackupHistory history) throws IOException {
        BackupServer server = context.server();
        return manifest.with(new BackupManifest.Context(
                history.writer(),
                history.lossesWith(manifest),
                context.site().unsavedClaims().stream().limit(MAX_UNSAVED).toList(),
                Stream.concat(Stream.of(server.urls().getFirst()), server.otherServers().get().stream())
                        .toList(),
                server.caHash(),
                context.settings().site().name(),
                context.settings().site().givenUp(catalogue.backups(), manifest.cluster())));
    }

    private void writeContent() throws IOException {
        BackupServer server = context.server();
        Path directory = Files.createDirectory(catalogue.target().scratch().resolve(ClusterRepository.CONTENT));
        // A site restore replaces the value of this record in the snapshot, so it must exist.
        context.restores().update(UnaryOperator.identity());
        Supplier<PointInTimeContent> source = server.content();
        if (source != null) {
            try (PointInTimeContent content = source.get()) {
                if (content.isStale()) {
                    throw new BackupFailed("the cluster has no quorum");
                }
                DiskReserve.REDUCED.above(server.disk()).require(directory, content.sizeBytes());
                SnapshotWriter.write(directory.resolve(ClusterRepository.SNAPSHOT), content);
            }
            Inspection seen = SnapshotCatalogue.inspect(directory.resolve(ClusterRepository.SNAPSHOT));
            if (!(SnapshotBootstrapData.open(seen, Optional.of(catalogue.keys().token()))
                    instanceof SnapshotBootstrapData.Opened)) {
                throw new BackupFailed("the token was rotated during the backup");
            }
        }
        var directories = new BundleContent.Directories(
                context.settings().configFile().resolveSibling(""),
                NodeFile.MANIFESTS.inServer(server.snapshots().serverDirectory()));
        Files.write(
                directory.resolve(ClusterRepository.BUNDLE),
                BundleContent.of(catalogue.keys().token(), directories).toBytes());
    }

    /** Offers the volumes that the target has already for this scheduled time, so that no node saves them again. */
    void offerEarlierCopies() throws IOException {
        BackupTarget target = catalogue.target().target();
        Optional<BackupManifest> attempt = context.history(catalogue).own().stream()
                .findFirst()
                .filter(each ->
                        round.occasion().continues(each, context.server().now()));
        if (attempt.isEmpty()) {
            return;
        }
        for (SavedVolume entry : entries(firstVolumes(new ArrayList<>()), attempt.get())) {
            Optional<SavedVolume> done = attempt.get()
                    .volume(entry.name())
                    .filter(each ->
                            each.result().error().isEmpty() && each.repository().equals(entry.repository()));
            if (done.isPresent()) {
                catalogue
                        .locate(done.get())
                        .map(location -> catalogue.target().restic(location, entry.repository(), entry.password()))
                        .ifPresent(restic -> round.copies()
                                .offer(VolumeTransfers.offer(
                                        target,
                                        done.get(),
                                        restic,
                                        attempt.get().sequence(),
                                        false)));
            }
        }
    }

    /** Selects the node and the repository of each volume. */
    private List<SavedVolume> entries(List<LocalVolume> volumes, BackupManifest backup) throws IOException {
        List<String> damaged = context.state(catalogue.target().target()).read().damaged();
        List<SavedVolume> entries = new ArrayList<>();
        for (LocalVolume listed : volumes) {
            LocalVolume volume = listed.volume().isShared() && !context.site().isReady(listed.node())
                    ? listed.on(
                            context.site().nodeFor(List.of(listed), List.of()).orElse(""))
                    : listed;
            String name = volume.volume().name();
            String holder =
                    holders.computeIfAbsent(volume.node(), context.server().holders());
            String repository = catalogue.keys().repository(backup.cluster(), holder, name, damaged);
            entries.add(new SavedVolume(
                    volume,
                    repository,
                    catalogue.keys().password(repository),
                    backup.time(),
                    VolumeResult.of(name, "")));
        }
        return entries;
    }

    private static List<SavedVolume> included(List<SavedVolume> entries, BackupHistory history) {
        // The volumes that need the most time get what the others have left.
        Map<String, Long> sizes = history.line().stream()
                .limit(1)
                .flatMap(last -> last.volumes().stream())
                .collect(Collectors.toMap(
                        SavedVolume::name,
                        each -> each.hasData() ? each.result().bytes() : Long.MAX_VALUE));
        return entries.stream()
                .filter(each -> !each.source().excluded())
                .sorted(Comparator.comparingLong(each -> sizes.getOrDefault(each.name(), Long.MAX_VALUE - 1)))
                .toList();
    }

    /** Beyond the limit, the namespaces with the most volumes lose their newest ones. */
    private List<LocalVolume> firstVolumes(List<String> notes) throws IOException {
        List<LocalVolume> all = context.site().volumes();
        if (all.size() <= MAX_VOLUMES) {
            return all;
        }
        Map<String, Integer> counts = new HashMap<>();
        Map<String, Integer> ranks = new HashMap<>();
        all.stream()
                .sorted(Comparator.comparing(LocalVolume::created))
                .forEach(each -> ranks.put(
                        each.volume().name(), counts.merge(each.volume().namespace(), 1, Integer::sum)));
        List<LocalVolume> ranked = all.stream()
                .sorted(Comparator.comparing(
                        each -> ranks.getOrDefault(each.volume().name(), 0)))
                .toList();
        notes.add("%d volumes are not saved, such as %s, because a backup has at most %d"
                .formatted(all.size() - MAX_VOLUMES, ranked.getLast().volume().claimKey(), MAX_VOLUMES));
        return ranked.subList(0, MAX_VOLUMES);
    }

    private interface LocationStep {
        void run(Location location) throws IOException, InterruptedException;
    }

    /** Continues without a location that fails, unless it is the last one. */
    private void onEachLocation(LocationStep step) throws IOException, InterruptedException {
        for (Location location : List.copyOf(locations)) {
            try {
                step.run(location);
            } catch (IOException | EnvironmentFailed e) {
                if (locations.size() == 1) {
                    throw e;
                }
                locations.remove(location);
                problems.add("server %s: %s".formatted(location.server(), BackupFailed.describe(e)));
            }
        }
    }
}
