package io.kvorum.backups.node;

import io.kvorum.model.task.Threads;
import io.kvorum.restic.BackupFailed;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Runs work for several nodes concurrently. Stateless. */
public final class PerNode {
    private static final int MAX_NODES = 4;

    /** The work for one node. */
    public interface Work<T> {
        void run(String node, List<T> items) throws IOException, InterruptedException;
    }

    private PerNode() {}

    /** Waits for all nodes, and then throws the first failure. */
    public static <T> void run(Collection<T> items, Function<T, String> nodeOf, Work<T> work)
            throws InterruptedException {
        List<Callable<String>> tasks = new ArrayList<>();
        items.stream()
                .collect(Collectors.groupingBy(nodeOf, TreeMap::new, Collectors.toList()))
                .forEach((node, own) -> tasks.add(() -> {
                    work.run(node, own);
                    return node;
                }));
        try (ExecutorService threads = Executors.newFixedThreadPool(MAX_NODES, Threads.virtual("backup-node"))) {
            for (Future<String> task : threads.invokeAll(tasks)) {
                if (task.state() == Future.State.FAILED) {
                    throw new BackupFailed(BackupFailed.describe(task.exceptionNow()), task.exceptionNow());
                }
            }
        }
    }
}
