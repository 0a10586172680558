package io.kvorum.backups.restore;

import io.kvorum.backups.node.NodeJobs;
import io.kvorum.backups.node.SiteInventory;
import io.kvorum.backups.repository.CatalogueSource;
import io.kvorum.backups.state.ClusterLock;
import io.kvorum.backups.storage.BackupTarget;
import io.kvorum.membership.SharedRecord;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.restic.BackupFailed;
import io.kvorum.restic.job.NodeJob;
import io.kvorum.restic.job.VolumeResult;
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
    /** The time for which a site that was restored on a new host waits for a volume's node, before it moves the volume. */
    public static final Duration NODE_WAIT = Duration.ofSeconds(30);

    /** The dependencies of restores. */
    public record Parts(
            SharedRecord<RestoreQueue> queue,
            CatalogueSource catalogues,
            SiteInventory site,
            NodeJobs jobs,
            ClusterApi api) {}

    /** The requests as a run has left them, and its problems. */
    public record Outcome(List<RestoreRequest> requests, List<String> problems) {}

    private static final Duration INSPECTION_INTERVAL = Duration.ofMinutes(10);

    private final Parts parts;
    private final List<String> targets;
    private final ClusterLock lock;
    private final BackgroundTask task;
    private volatile long startNanos;
    private volatile boolean isWaiting;

    /** True without a target and a request. Only a command adds a restore of kept data, and it wakes the task. */
    private volatile boolean isAtRest;

    /** The times at which the task has last looked for the directories that a node has left, by node. */
    private final Map<String, Long> inspectedNanos = new HashMap<>();

    public Restores(Parts parts, List<BackupTarget> targets, String server) {
        this.parts = parts;
        this.targets = targets.stream().map(BackupTarget::text).toList();
        this.lock = new ClusterLock(parts.queue().store(), "restore", server);
        this.task = BackgroundTask.named("backup-restores")
                .every(() -> isAtRest ? Duration.ofDays(1) : Duration.ofSeconds(isWaiting ? 2 : 60))
                .deadline(Duration.ofDays(7))
                .expecting(BackupFailed.class, IOException.class, StoreException.class)
                .backoff(Duration.ofSeconds(5), Duration.ofMinutes(2))
                .build(this::resume);
    }

    public void start() {
        startNanos = System.nanoTime();
        task.start();
    }

    /** Blocks until the volumes are restored. */
    public Outcome run(List<RestoreRequest> requests, Consumer<String> progress) throws InterruptedException {
        return lock.call(progress, () -> {
            adoptSnapshot();
            parts.queue().update(queue -> queue.with(requests));
            task.wake();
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
        isAtRest = targets.isEmpty() && seen.requests().isEmpty();
        isWaiting = !seen.waiting().isEmpty();
        if (!isWaiting) {
            inspectLeftDirectories();
        }
        if (seen.requests().isEmpty() || !lock.isIdle()) {
            return;
        }
        adoptSnapshot();
        selectNodes();
        List<String> problems = runnable().isEmpty()
                ? List.of()
                : lock.call(
                        _ -> {},
                        () -> new RestoreRunner(parts, _ -> {}).run(runnable()).problems());
        if (!problems.isEmpty()) {
            throw new BackupFailed(problems.getFirst());
        }
    }

    private void inspectLeftDirectories() throws IOException, InterruptedException {
        SharedRecord<LeftDirectories> record = LeftDirectories.in(parts.queue().store());
        List<String> nodes = record.peek().nodes();
        inspectedNanos.keySet().retainAll(nodes);
        for (String node : nodes) {
            Long last = inspectedNanos.get(node);
            if ((last == null || System.nanoTime() - last > INSPECTION_INTERVAL.toNanos())
                    && lock.isIdle()
                    && parts.site().isReady(node)) {
                inspectedNanos.put(node, System.nanoTime());
                lock.call(_ -> {}, () -> {
                    List<VolumeResult> results = parts.jobs()
                            .run(node, NodeJob.Kind.INSPECT, record.read().assignments(node), _ -> {});
                    return record.update(left -> left.inspected(node, results));
                });
            }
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
        Map<String, List<RestoreRequest>> byNode = parts.queue().read().waiting().stream()
                .filter(each -> each.node().isEmpty())
                .collect(Collectors.groupingBy(each -> each.destination().node(), TreeMap::new, Collectors.toList()));
        for (Map.Entry<String, List<RestoreRequest>> group : byNode.entrySet()) {
            String previous = group.getKey();
            if (parts.site().isReady(previous)) {
                selected.put(previous, previous);
            } else if (System.nanoTime() - startNanos > NODE_WAIT.toNanos() && !awaitsNode(group.getValue())) {
                parts.site()
                        .nodeFor(
                                group.getValue().stream()
                                        .map(RestoreRequest::destination)
                                        .toList(),
                                selected.values())
                        .ifPresent(node -> selected.put(previous, node));
            }
        }
        parts.queue()
                .update(queue -> queue.map(each -> each.node().isEmpty()
                        ? each.on(selected.getOrDefault(each.destination().node(), ""))
                        : each));
    }

    /** Returns true if a node that may still have the data is expected to return. */
    private boolean awaitsNode(List<RestoreRequest> requests) throws IOException {
        List<String> absent = parts.site().nodes().stream()
                .filter(node -> !node.isReady())
                .map(SiteInventory.SiteNode::name)
                .toList();
        return requests.stream()
                .filter(each -> each.options().waitsForNode()
                        && !each.destination().volume().isShared())
                .flatMap(each -> SiteInventory.nodesOf(each.destination()).stream())
                .anyMatch(absent::contains);
    }

    private List<RestoreRequest> runnable() throws IOException {
        List<RestoreRequest> runnable = new ArrayList<>();
        for (RestoreRequest request : parts.queue().read().requests()) {
            Optional<Boolean> isReady = parts.site().node(request.node()).map(SiteInventory.SiteNode::isReady);
            boolean canRun = switch (request.stage()) {
                case PLANNED -> false;
                case DOWNLOAD ->
                    (request.source().namesKeptData()
                                    || targets.contains(request.source().target()))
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
