package io.kvorum.backups;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.NodeJobs;
import io.kvorum.backups.node.PerNode;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupHistory;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.BackupWriter;
import io.kvorum.backups.repository.ClusterRepository;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.repository.SpaceShares;
import io.kvorum.backups.repository.UploadLog;
import io.kvorum.backups.restore.RestoreRequest;
import io.kvorum.backups.state.WriterRecord;
import io.kvorum.backups.storage.Location;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.DiskReserve;
import io.kvorum.restic.Restic;
import io.kvorum.restic.job.NodeJob;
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
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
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
    private final Consumer<String> progress;
    private final Map<String, SpaceShares> shares = new HashMap<>();
    private final List<String> problems = new ArrayList<>();
    /** The locations whose cluster repository works. */
    private final List<Location> locations = new ArrayList<>();

    private final Map<String, SavedVolume> volumes = new ConcurrentHashMap<>();
    /** The hosts for which the repositories were selected, by node name. */
    private final Map<String, String> holders = new ConcurrentHashMap<>();

    BackupRun(BackupContext context, BackupCatalogue catalogue, Consumer<String> progress) {
        this.context = context;
        this.catalogue = catalogue;
        this.progress = progress;
    }

    List<String> problems() {
        return problems;
    }

    /** A backup is saved even if some volumes fail. A repetition for the same scheduled time saves only those. */
    BackupManifest save(String name, long slot) throws IOException, InterruptedException {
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
                slot,
                context.server().content() != null,
                List.of(),
                null);
        writeContent();
        List<SavedVolume> due = listVolumes(draft, history);
        onEachLocation(location -> shares.put(location.server(), SpaceShares.of(location, due)));
        PerNode.run(due, volume -> volume.source().node(), (node, entries) -> saveOn(node, entries, sequence));
        BackupManifest manifest = complete(
                draft.withVolumes(volumes.values().stream()
                        .sorted(Comparator.comparing(SavedVolume::claim).thenComparing(SavedVolume::name))
                        .toList()),
                history);
        onEachLocation(location -> catalogue.save(location, manifest));
        manifest.volumes().stream()
                .filter(each -> !each.result().error().isEmpty())
                .forEach(
                        each -> problems.add(each.claim() + ": " + each.result().error()));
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
                server.caHash()));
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
                DiskReserve.REDUCED.require(directory, content.sizeBytes());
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

    /** Enters all volumes, and returns those that a node must save. */
    private List<SavedVolume> listVolumes(BackupManifest draft, BackupHistory history) throws IOException {
        List<String> damaged = context.state(catalogue.target().target()).read().damaged();
        List<String> restoring = context.restores().read().waiting().stream()
                .map(RestoreRequest::volume)
                .toList();
        Optional<BackupManifest> attempt = history.own().stream()
                .findFirst()
                .filter(each -> each.slot() == draft.slot() && each.slot() != BackupManifest.ON_DEMAND);
        List<SavedVolume> due = new ArrayList<>();
        for (LocalVolume listed : firstVolumes()) {
            LocalVolume volume = listed.volume().isShared() && !context.site().isReady(listed.node())
                    ? listed.on(
                            context.site().nodeFor(List.of(listed), List.of()).orElse(""))
                    : listed;
            String name = volume.volume().name();
            String holder =
                    holders.computeIfAbsent(volume.node(), context.server().holders());
            String repository = catalogue.keys().repository(draft.cluster(), holder, name, damaged);
            var entry = new SavedVolume(
                    volume, repository, catalogue.keys().password(repository), draft.time(), VolumeResult.of(name, ""));
            Optional<SavedVolume> done = attempt.flatMap(each -> each.volume(name))
                    .filter(each ->
                            each.result().error().isEmpty() && each.repository().equals(repository));
            if (volume.excluded()) {
                enter(entry);
            } else if (done.isPresent() && catalogue.locate(done.get()).isPresent()) {
                enter(done.get());
            } else if (restoring.contains(name)) {
                enter(entry.failed("it is waiting for a restore"));
            } else if (!context.site().isReady(volume.node())) {
                enter(entry.failed("node %s is not Ready".formatted(volume.node())));
            } else {
                due.add(entry);
            }
        }
        // The volumes that need the most time get what the others have left.
        Map<String, Long> sizes = history.line().stream()
                .limit(1)
                .flatMap(last -> last.volumes().stream())
                .collect(Collectors.toMap(
                        SavedVolume::name,
                        each -> each.hasData() ? each.result().bytes() : Long.MAX_VALUE));
        due.sort(Comparator.comparing(each -> sizes.getOrDefault(each.name(), Long.MAX_VALUE - 1)));
        return due;
    }

    /** Beyond the limit, the namespaces with the most volumes lose their newest ones. */
    private List<LocalVolume> firstVolumes() throws IOException {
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
        problems.add("%d volumes are not saved, such as %s, because a backup has at most %d"
                .formatted(all.size() - MAX_VOLUMES, ranked.getLast().volume().claimKey(), MAX_VOLUMES));
        return ranked.subList(0, MAX_VOLUMES);
    }

    private void saveOn(String node, List<SavedVolume> entries, long sequence) throws InterruptedException {
        Map<SavedVolume, Restic> repositories = new LinkedHashMap<>();
        List<NodeJobs.Assignment> assignments = new ArrayList<>();
        for (SavedVolume entry : entries) {
            try {
                Location location = catalogue
                        .target()
                        .locationFor(SiteInventory.nodesOf(entry.source()), entry.repository(), locations);
                Restic restic = catalogue.target().restic(location, entry.repository(), entry.password());
                context.setup().prepare(restic);
                repositories.put(entry, restic);
                assignments.add(new NodeJobs.Assignment(
                        new NodeJob.Item(entry.source().volume(), entry.password(), null),
                        Objects.requireNonNull(shares.get(location.server()))
                                .limit(new UploadLog(restic.files()).recording(sequence), entry)));
            } catch (IOException | EnvironmentFailed e) {
                enter(entry.failed(BackupFailed.describe(e)));
            }
        }
        if (!context.server().holders().apply(node).equals(holders.get(node))) {
            repositories.keySet().forEach(entry -> enter(entry.failed("another host has joined as node " + node)));
            return;
        }
        progress.accept("saving the volumes of node " + node);
        Iterator<VolumeResult> results = context.jobs()
                .run(node, NodeJob.Kind.BACKUP, assignments, progress)
                .iterator();
        for (Map.Entry<SavedVolume, Restic> each : repositories.entrySet()) {
            enter(confirmed(each.getKey().with(results.next()), each.getValue(), sequence));
        }
    }

    private static SavedVolume confirmed(SavedVolume entry, Restic restic, long sequence) throws InterruptedException {
        try {
            if (!entry.result().error().isEmpty()) {
                new UploadLog(restic.files()).discardIfUnreadable(sequence, restic);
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

    private void enter(SavedVolume volume) {
        volumes.put(volume.name(), volume);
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
