package io.kvorum.volumebackup;

import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Saves volumes that share pods, all as of one point in time: a live pass over each, and then a final pass between the pods' hooks, or
 * with the pods frozen. If the final pass fails, the result is the live copy with the reason. If the job allows no freeze, the result is
 * the live copy too, which is consistent if nothing has changed meanwhile. Not thread-safe.
 */
final class GroupBackup {
    private static final int ATTEMPTS = 2;

    private final JobContext context;
    private final List<NodeJob.Item> items;
    private final long jobStartNanos;
    private final List<VolumePasses> volumes = new ArrayList<>();

    /** A final snapshot whose files are not uploaded yet. */
    private record Spooled(VolumePasses volume, String snapshot, UploadSpool spool) {}

    private GroupBackup(JobContext context, List<NodeJob.Item> items, long jobStartNanos) {
        this.jobStartNanos = jobStartNanos;
        this.context = context;
        this.items = items;
    }

    /** @param onResults gets the results of each group as soon as it ends */
    static List<VolumeResult> saveAll(JobContext context, Duration limit, Consumer<List<VolumeResult>> onResults)
            throws InterruptedException {
        long start = System.nanoTime();
        Map<String, VolumeResult> all = new LinkedHashMap<>();
        new TimeShares<List<NodeJob.Item>>(limit, System::nanoTime)
                .run(context.groups(), group -> group.getFirst().volume().namespace(), (group, deadline) -> {
                    List<VolumeResult> results = new GroupBackup(context, group, start).run(deadline);
                    // A second attempt that fails must not hide the live copy of the first.
                    results.forEach(result -> all.merge(
                            result.volume(),
                            result,
                            (first, second) -> second.snapshot().isEmpty() ? first : second));
                    onResults.accept(results.stream()
                            .map(result -> all.getOrDefault(result.volume(), result))
                            .toList());
                });
        return List.copyOf(all.values());
    }

    private List<VolumeResult> run(Runnable deadline) throws InterruptedException {
        List<VolumeResult> results = new ArrayList<>(saveOrFail(deadline));
        volumes.forEach(volume -> results.replaceAll(volume::confirmed));
        return results;
    }

    private List<VolumeResult> saveOrFail(Runnable deadline) throws InterruptedException {
        try {
            return save(deadline);
        } catch (IOException | RuntimeException e) { // affects only this group
            List<VolumeResult> results = new ArrayList<>();
            for (NodeJob.Item item : items) {
                long needed = BackupFailed.isForSpace(e) ? SpaceEstimate.neededBytes(context, item, deadline) : 0;
                results.add(VolumeResult.failed(item.volume().name(), BackupFailed.describe(e), needed));
            }
            return results;
        }
    }

    private List<VolumeResult> save(Runnable deadline) throws IOException, InterruptedException {
        for (NodeJob.Item item : items) {
            volumes.add(new VolumePasses(context, item, deadline));
        }
        String reason = "";
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            for (VolumePasses volume : volumes) {
                volume.runLive();
            }
            if (!mayFreeze()) {
                if (areUnchanged()) {
                    return liveResults(startedPods().isEmpty() ? VolumeResult.UNUSED : VolumeResult.UNCHANGED);
                }
                if (attempt == ATTEMPTS - 1) {
                    return liveResults(VolumeResult.LIVE);
                }
                // The next pass must not take the timestamps that this one has set for changes.
                Thread.sleep(VolumePasses.TIME_RESOLUTION.plusMillis(50));
                continue;
            }
            try {
                Optional<List<VolumeResult>> results = runFinal();
                if (results.isPresent()) {
                    return results.get();
                }
                reason = "its pods were starting during the backup";
            } catch (IOException | EnvironmentFailed e) {
                reason = BackupFailed.describe(e);
                break;
            }
        }
        String error = "the copy may be inconsistent: " + reason;
        return liveResults(VolumeResult.LIVE).stream()
                .map(result -> result.withError(error))
                .toList();
    }

    /** One volume's permission suffices, because all are saved as of the same moment. */
    private boolean mayFreeze() {
        long elapsed = Duration.ofNanos(System.nanoTime() - jobStartNanos).toSeconds();
        return items.stream()
                .map(NodeJob.Item::freezeWithinSeconds)
                .anyMatch(limit -> limit == null || elapsed < limit);
    }

    /** All passes have ended before the first check, so the copies are of that one moment. */
    private boolean areUnchanged() throws InterruptedException {
        for (VolumePasses volume : volumes) {
            if (!volume.isUnchanged()) {
                return false;
            }
        }
        return true;
    }

    private List<VolumeResult> liveResults(String consistency) {
        return volumes.stream().map(volume -> volume.liveResult(consistency)).toList();
    }

    /** Returns empty if a pod started meanwhile. */
    private Optional<List<VolumeResult>> runFinal() throws IOException, InterruptedException {
        List<Pod> pods = startedPods();
        var hooks = new BackupHooks(context.host());
        List<Spooled> snapshots = new ArrayList<>();
        List<Pod> frozen;
        PodFreeze freeze;
        String postHookError;
        try {
            frozen = hooks.runPre(pods);
            freeze = new PodFreeze(context.host(), frozen);
            try (freeze) {
                for (VolumePasses volume : volumes) {
                    var spool = new UploadSpool(
                            context.restic(volume.item()),
                            context.host().disk(),
                            freeze.during(volume.equals(volumes.getLast())));
                    snapshots.add(new Spooled(volume, volume.runFinal(spool, freeze::requireUnexpired), spool));
                }
            }
        } finally {
            postHookError = hooks.runPost();
        }
        if (!uids(pods).containsAll(uids(startedPods()))) {
            return Optional.empty();
        }
        String consistency = frozen.size() < pods.size()
                ? VolumeResult.HOOK
                : pods.isEmpty() ? VolumeResult.UNUSED : VolumeResult.FROZEN;
        List<VolumeResult> results = new ArrayList<>();
        for (Spooled each : snapshots) {
            each.volume().markRecentFiles();
            each.spool().flush();
            // Pods on other nodes may write to a shared file system.
            String own = each.volume().item().volume().isShared() ? VolumeResult.LIVE : consistency;
            results.add(each.volume()
                    .result(each.snapshot(), own, freeze.duration())
                    .withError(postHookError));
        }
        return Optional.of(results);
    }

    private List<Pod> startedPods() {
        return context.podsOf(items).stream()
                .filter(pod -> !context.sandboxesOf(pod).isEmpty())
                .toList();
    }

    private static List<String> uids(List<Pod> pods) {
        return pods.stream().map(pod -> pod.getMetadata().getUid()).toList();
    }
}
