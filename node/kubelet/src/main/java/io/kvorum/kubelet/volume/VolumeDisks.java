package io.kvorum.kubelet.volume;

import io.kvorum.files.DataMount;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.nodestate.replaced.ReplacedData;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.Stream;

/** Reports the storage paths whose disks are not mounted, and finds the kept data in the others. Not thread-safe. */
public final class VolumeDisks implements NodeMonitor.Check {
    private static final Duration API_LIMIT = Duration.ofSeconds(2);
    private static final int MAX_PATHS = 100;

    private final BlockingFileOperations files = new BlockingFileOperations(1, API_LIMIT);
    private final NodePaths paths;
    private final LocalPathRoots roots;
    private final boolean isDrill;

    /** The paths of the ConfigMap, which remain while the API server is unavailable. */
    private List<Path> configured = List.of();

    public VolumeDisks(NodePaths paths, LocalPathRoots roots, boolean isDrill) {
        this.isDrill = isDrill;
        this.paths = paths;
        this.roots = roots;
    }

    @Override
    public List<NodeProblem> run() {
        configured = BoundedCall.start(API_LIMIT, roots::configured)
                .within(API_LIMIT)
                .orElse(configured);
        findKeptData();
        return Stream.concat(Stream.of(paths.localVolumes(), paths.replicatedVolumes()), configured.stream())
                .distinct()
                .limit(MAX_PATHS)
                .flatMap(directory -> DataMount.OF_HOST.check(directory).stream())
                .map(problem -> new NodeProblem(ProblemKind.DISK_NOT_MOUNTED, problem))
                .toList();
    }

    /** The index may be lost, or another node may have kept data on a shared file system. */
    private void findKeptData() {
        List<Path> others = configured.stream()
                .filter(root -> !root.equals(paths.localVolumes()))
                .limit(MAX_PATHS)
                .toList();
        if (others.isEmpty()) {
            return;
        }
        try {
            files.run("kept data", () -> {
                // A drill must not age or erase what the site keeps.
                others.stream()
                        .filter(root -> !isDrill || !DataMount.OF_HOST.reachesNetwork(root))
                        .forEach(new ReplacedData(paths.data(), InstantSource.system())::register);
                return true;
            });
        } catch (IOException _) {
            // A share does not respond. The search continues, and the next run waits for it again.
        }
    }
}
