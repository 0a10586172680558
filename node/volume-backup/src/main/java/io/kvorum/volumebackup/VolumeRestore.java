package io.kvorum.volumebackup;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.files.Directories;
import io.kvorum.kubelet.linux.ProjectQuota;
import io.kvorum.kubelet.volume.DeletedVolumes;
import io.kvorum.kubelet.volume.LocalPathDirectories;
import io.kvorum.kubelet.volume.LocalPathDirectory;
import io.kvorum.nodestate.replaced.ReplacedData;
import io.kvorum.replication.VolumePaths;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.DiskReserve;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Restores volumes. A directory appears only when it is complete, and its pods wait until then. Not thread-safe. */
final class VolumeRestore {
    /** A new replicated volume must be allocated and formatted, and then waits for its second copy. */
    private static final Duration CREATION_TIMEOUT = Duration.ofMinutes(5);

    private final JobContext context;
    private final ReplacedData replaced;

    VolumeRestore(JobContext context, ReplacedData replaced) {
        this.replaced = replaced;
        this.context = context;
    }

    /** The volumes of one pod are replaced together, and only if all of them are complete. */
    List<VolumeResult> restoreAll() throws InterruptedException {
        List<VolumeResult> results = new ArrayList<>();
        for (List<NodeJob.Item> group : context.groups()) {
            try {
                restore(group);
                List<VolumeResult> done = new ArrayList<>();
                for (NodeJob.Item item : group) {
                    done.add(VolumeResult.done(item.volume().name(), action(staged(item))));
                }
                results.addAll(done);
            } catch (IOException | RuntimeException e) { // affects only this group
                group.forEach(item -> results.add(VolumeResult.of(item.volume().name(), BackupFailed.describe(e))));
            }
        }
        return results;
    }

    private static String action(StagedVolume staged) throws IOException {
        if (!staged.isPublished()) {
            return VolumeResult.KEPT;
        }
        return staged.hasReplacedData() ? VolumeResult.REPLACED : VolumeResult.NONE;
    }

    List<VolumeResult> cleanUp() throws IOException, InterruptedException {
        for (NodeJob.Item item : context.items()) {
            Path path = item.volume().isStatic()
                    ? context.directory(item)
                    : Path.of(item.volume().path());
            if (Files.exists(StagedVolume.of(path, request(item).id()).staging())) {
                StagedVolume staged = staged(item);
                staged.completeIfBegun();
                restartPods(item);
                if (staged.hasReplacedData()) {
                    ProjectQuota.release(staged.previous());
                    new ReplacedVolume(context.host(), replaced)
                            .keep(
                                    staged.previous(),
                                    context.locate(item).root(),
                                    ReplacedVolume.originOf(item),
                                    request(item).id());
                }
                staged.delete();
            }
            if (!request(item).kept().isEmpty()) {
                replaced.release(Path.of(request(item).kept()));
            }
        }
        return context.items().stream()
                .map(item -> VolumeResult.of(item.volume().name(), ""))
                .toList();
    }

    List<VolumeResult> setAside() throws IOException {
        List<VolumeResult> results = new ArrayList<>();
        for (NodeJob.Item item : context.items()) {
            new DeletedVolumes(replaced)
                    .keep(
                            context.locate(item),
                            ReplacedVolume.originOf(item),
                            request(item).id());
            results.add(VolumeResult.of(item.volume().name(), ""));
        }
        return results;
    }

    List<VolumeResult> inspect() throws IOException {
        List<VolumeResult> results = new ArrayList<>();
        for (NodeJob.Item item : context.items()) {
            Path path = Path.of(item.volume().path());
            results.add(VolumeResult.done(
                    item.volume().name(),
                    Files.isDirectory(path) && !Directories.isEmpty(path) ? VolumeResult.KEPT : ""));
        }
        return results;
    }

    private void restore(List<NodeJob.Item> group) throws IOException, InterruptedException {
        for (NodeJob.Item item : group) {
            if (!item.volume().isStatic()) {
                context.host().roots().locate(Path.of(item.volume().path()), CREATION_TIMEOUT);
            }
            if (!staged(item).isComplete() && mayWrite(item)) {
                download(item);
            }
        }
        for (NodeJob.Item item : group) {
            staged(item).completeIfBegun();
            // A pod may have written to an empty directory meanwhile.
            if (staged(item).isComplete() && !staged(item).isPublished() && mayWrite(item)) {
                if (request(item).isOfSite()) {
                    context.position(item).delete();
                }
                staged(item).publish();
            }
        }
        for (NodeJob.Item item : group) {
            restartPods(item);
        }
    }

    private boolean mayWrite(NodeJob.Item item) throws IOException {
        return !staged(item).hasExistingData()
                || switch (request(item).existing()) {
                    case REPLACE -> true;
                    case KEEP ->
                        !request(item).isContinuedBy(context.position(item).read());
                    case REJECT ->
                        throw new BackupFailed("%s is not empty; add --replace to replace its data"
                                .formatted(item.volume().path()));
                };
    }

    private void download(NodeJob.Item item) throws IOException, InterruptedException {
        StagedVolume staged = staged(item);
        Path root = context.locate(item).root();
        if (item.volume().isStatic()
                && Files.exists(staged.volume())
                && !Files.getAttribute(staged.volume(), "unix:dev").equals(Files.getAttribute(root, "unix:dev"))) {
            throw new BackupFailed(
                    "%s is a mount point, which cannot be replaced; restore with --to-claim, and copy the files"
                            .formatted(staged.volume()));
        }
        if (item.volume().isShared() && !Files.isDirectory(root)) {
            throw new BackupFailed("the directory %s does not exist; mount the share".formatted(root));
        }
        if (!Files.isDirectory(root)) {
            Directories.createPrivate(root);
        }
        DiskReserve reserve = root.startsWith(VolumePaths.RUN)
                ? DiskReserve.NONE
                : DiskReserve.STANDARD.above(context.host().disk());
        Optional<KeptSource> kept = request(item).kept().isEmpty()
                ? Optional.empty()
                : Optional.of(KeptSource.find(replaced, request(item).kept()));
        if (kept.isPresent() && kept.get().tryMove(staged, item.volume(), root, reserve)) {
            staged.markComplete();
            return;
        }
        // restic continues an interrupted download, and a copy overwrites its files.
        if (!Files.exists(staged.data(), LinkOption.NOFOLLOW_LINKS)) {
            long bytes = kept.map(KeptSource::bytes).orElse(request(item).bytes());
            // The claim's kept data may be newer than what is restored.
            replaced.makeRoom(
                    root,
                    bytes,
                    reserve.reservedOf(root.toFile().getTotalSpace()),
                    entry -> !entry.origin().subject().equals(item.volume().claimKey()));
            reserve.require(root, bytes);
            LocalPathDirectories.make(
                    new LocalPathDirectory(staged.target(), staged.data()),
                    item.volume().capacityBytes());
        }
        if (kept.isPresent()) {
            context.progress()
                    .accept("copying the kept data of " + item.volume().claimKey());
            kept.get().copyTo(staged, () -> reserve.require(root, 0));
        } else if (!request(item).snapshot().isEmpty()) {
            context.restic(item)
                    .command("restore", request(item).snapshot(), "--target=/volume", "--sparse", "--no-lock")
                    .confinedTo(staged.target(), true)
                    .atNormalPriority()
                    .onMessage(context.reporter("restoring", item))
                    .checking(() -> reserve.require(root, 0))
                    .run();
        }
        VolumePasses.sync(root);
        staged.markComplete();
    }

    /** The kubelet replaces a stopped sandbox, and mounts the volume's new directory in it. */
    private void restartPods(NodeJob.Item item) throws IOException {
        if (staged(item).needsRestart()) {
            for (Pod pod : context.podsOf(List.of(item))) {
                context.sandboxesOf(pod).forEach(context.host().cri()::stopPodSandbox);
            }
            staged(item).markRestarted();
        }
    }

    private StagedVolume staged(NodeJob.Item item) throws IOException {
        return StagedVolume.of(
                context.directory(item), request(item).id(), request(item).kept());
    }

    private static NodeJob.Restore request(NodeJob.Item item) {
        return Objects.requireNonNull(item.restore());
    }
}
