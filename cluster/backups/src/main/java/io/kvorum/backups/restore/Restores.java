package io.kvorum.backups.restore;

import io.kvorum.backups.node.LocalVolume;
import io.kvorum.backups.node.NodeJobs;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.backups.repository.CatalogueSource;
import io.kvorum.backups.state.ClusterLock;
import io.kvorum.backups.state.SharedRecord;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.restic.BackupFailed;
import io.kvorum.store.StoreException;
import io.kvorum.supervisor.ClusterApi;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Runs new restores, and continues those in the {@link RestoreQueue}. Thread-safe. */
public final class Restores implements AutoCloseable {
    /** The time for which a restored site waits for a volume's node, before it moves the volume. */
    public static final Duration NODE_WAIT = Duration.ofSeconds(30);

    /** The dependencies of restores. */
    public record Parts(
            SharedRecord<RestoreQueue> queue,
            CatalogueSource catalogues,
            SiteInventory site,
            NodeJobs jobs,
            ClusterApi api) {}

    private final Parts parts;
    private final List<String> targets;
    private final ClusterLock lock;
    private final BackgroundTask task;
    private volatile long startNanos;
    private volatile boolean isWaiting;

    public Restores(Parts parts, List<BackupTarget> targets, String server) {
        this.parts = parts;
        this.targets = targets.stream().map(BackupTarget::text).toList();
        this.lock = new ClusterLock(parts.queue().store(), "restore", server);
        this.task = BackgroundTask.named("backup-restores")
                .every(() -> Duration.ofSeconds(isWaiting ? 2 : 60))
                .deadline(Duration.ofDays(7))
                .expecting(BackupFailed.class, IOException.class, StoreException.class)
                .backoff(Duration.ofSeconds(5), Duration.ofMinutes(2))
                .build(this::resume);
    }

    public void start() {
        startNanos = System.nanoTime();
        task.start();
    }

    /** Blocks until the volumes are restored, and returns the problems. */
    public List<String> run(List<RestoreRequest> requests, Consumer<String> progress) throws InterruptedException {
        return lock.call(progress, () -> {
            adoptSnapshot();
            parts.queue().update(queue -> queue.with(requests));
            return new RestoreRunner(parts, progress).run(requests);
        });
    }

    /** Cancels the restores that wait for their data, and returns them. */
    public List<RestoreRequest> cancel(Consumer<String> progress) throws InterruptedException {
        return lock.call(progress, () -> {
            List<RestoreRequest> waiting = parts.queue().read().waiting().stream()
                    .filter(each -> each.stage() != RestoreRequest.Stage.MOVE)
                    .toList();
            parts.queue().update(queue -> queue.map(RestoreRequest::cancelled));
            return waiting;
        });
    }

    private void resume() throws IOException, InterruptedException {
        RestoreQueue seen = parts.queue().peek();
        isWaiting = !seen.waiting().isEmpty();
        if (seen.requests().isEmpty() || !lock.isIdle()) {
            return;
        }
        adoptSnapshot();
        selectNodes();
        List<String> problems = runnable().isEmpty()
                ? List.of()
                : lock.call(_ -> {}, () -> new RestoreRunner(parts, _ -> {}).run(runnable()));
        if (!problems.isEmpty()) {
            throw new BackupFailed(problems.getFirst());
        }
    }

    private void adoptSnapshot() {
        RestoreQueue seen = parts.queue().read();
        if (parts.queue().isFromSnapshot()) {
            parts.queue().update(queue -> queue.equals(seen) ? queue.map(RestoreRequest::afterSnapshotRestore) : queue);
        }
    }

    /** Volumes that were on one node stay together, because a pod may use several. */
    private void selectNodes() throws IOException {
        Map<String, String> selected = new HashMap<>();
        Map<String, List<LocalVolume>> byNode = parts.queue().read().waiting().stream()
                .filter(each -> each.node().isEmpty())
                .map(RestoreRequest::destination)
                .collect(Collectors.groupingBy(LocalVolume::node, TreeMap::new, Collectors.toList()));
        for (Map.Entry<String, List<LocalVolume>> group : byNode.entrySet()) {
            String previous = group.getKey();
            if (parts.site().isReady(previous)) {
                selected.put(previous, previous);
            } else if (System.nanoTime() - startNanos > NODE_WAIT.toNanos()) {
                parts.site()
                        .nodeFor(group.getValue(), selected.values())
                        .ifPresent(node -> selected.put(previous, node));
            }
        }
        parts.queue()
                .update(queue -> queue.map(each -> each.node().isEmpty()
                        ? each.on(selected.getOrDefault(each.destination().node(), ""))
                        : each));
    }

    private List<RestoreRequest> runnable() throws IOException {
        List<RestoreRequest> runnable = new ArrayList<>();
        for (RestoreRequest request : parts.queue().read().requests()) {
            Optional<Boolean> isReady = parts.site().node(request.node()).map(SiteInventory.SiteNode::isReady);
            boolean canRun = switch (request.stage()) {
                case PLANNED -> false;
                case DOWNLOAD ->
                    targets.contains(request.source().target())
                            && (isReady.orElse(false) || !request.options().retried());
                case MOVE -> true;
                case CLEAN_UP -> isReady.orElse(true);
            };
            if (canRun) {
                runnable.add(request);
            }
        }
        return runnable;
    }

    @Override
    public void close() {
        task.close();
        lock.close();
    }
}
