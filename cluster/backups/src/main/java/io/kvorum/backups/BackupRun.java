package io.kvorum.backups;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.NodeJobs;
import io.kvorum.backups.node.PerNode;
import io.kvorum.backups.repository.BackupCatalogue;
import io.kvorum.backups.repository.BackupManifest;
import io.kvorum.backups.repository.ClusterRepository;
import io.kvorum.backups.repository.SavedVolume;
import io.kvorum.backups.restore.RestoreRequest;
import io.kvorum.backups.storage.Location;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.DiskReserve;
import io.kvorum.restic.RepositoryFiles;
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

/** One backup to one target: a snapshot, then the volumes of all nodes, and last the manifest. Used once. */
final class BackupRun {
    private final BackupContext context;
    private final BackupCatalogue catalogue;
    private final Consumer<String> progress;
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
        onEachLocation(location -> catalogue.repository(location).prepare(context.setup()));
        long sequence = catalogue.backups().stream()
                        .mapToLong(BackupManifest::sequence)
                        .max()
                        .orElse(0)
                + 1;
        var draft = new BackupManifest(
                BackupManifest.FORMAT,
                catalogue.named(name).isPresent() ? name + "-" + sequence : name,
                context.server().clusterId(),
                sequence,
                context.server().now(),
                slot,
                context.server().content() != null,
                List.of());
        writeContent();
        PerNode.run(listVolumes(draft), volume -> volume.source().node(), this::saveOn);
        BackupManifest manifest = draft.withVolumes(volumes.values().stream()
                .sorted(Comparator.comparing(SavedVolume::claim).thenComparing(SavedVolume::name))
                .toList());
        onEachLocation(location -> catalogue.save(location, manifest));
        manifest.volumes().stream()
                .filter(each -> !each.result().error().isEmpty())
                .forEach(
                        each -> problems.add(each.claim() + ": " + each.result().error()));
        return manifest;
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
                server.snapshots().serverDirectory().resolve("manifests"));
        Files.write(
                directory.resolve(ClusterRepository.BUNDLE),
                BundleContent.of(catalogue.keys().token(), directories).toBytes());
    }

    /** Enters all volumes, and returns those that a node must save. */
    private List<SavedVolume> listVolumes(BackupManifest draft) throws IOException {
        List<String> damaged = context.state(catalogue.target().target()).read().damaged();
        List<String> restoring = context.restores().read().waiting().stream()
                .map(RestoreRequest::volume)
                .toList();
        Optional<BackupManifest> attempt = catalogue.backupsOf(draft.cluster()).stream()
                .findFirst()
                .filter(each -> each.slot() == draft.slot() && each.slot() != BackupManifest.ON_DEMAND);
        List<SavedVolume> due = new ArrayList<>();
        for (LocalVolume listed : context.site().volumes()) {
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
        return due;
    }

    private void saveOn(String node, List<SavedVolume> entries) throws InterruptedException {
        Map<SavedVolume, NodeJobs.Assignment> assignments = new LinkedHashMap<>();
        for (SavedVolume entry : entries) {
            try {
                Restic restic = catalogue
                        .target()
                        .restic(
                                catalogue.target().locationFor(node, entry.repository(), locations),
                                entry.repository(),
                                entry.password());
                context.setup().prepare(restic);
                assignments.put(
                        entry,
                        new NodeJobs.Assignment(
                                new NodeJob.Item(entry.source().volume(), entry.password(), null), restic.files()));
            } catch (IOException | EnvironmentFailed e) {
                enter(entry.failed(BackupFailed.describe(e)));
            }
        }
        if (!context.server().holders().apply(node).equals(holders.get(node))) {
            assignments.keySet().forEach(entry -> enter(entry.failed("another host has joined as node " + node)));
            return;
        }
        progress.accept("saving the volumes of node " + node);
        Iterator<VolumeResult> results = context.jobs()
                .run(node, NodeJob.Kind.BACKUP, List.copyOf(assignments.values()), progress)
                .iterator();
        assignments.forEach((entry, assignment) ->
                enter(confirmed(entry.with(results.next()), Objects.requireNonNull(assignment.repository()))));
    }

    private static SavedVolume confirmed(SavedVolume entry, RepositoryFiles repository) {
        try {
            boolean isPlausible = entry.hasData()
                    ? repository.size("snapshots/" + entry.result().snapshot()).isPresent()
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
