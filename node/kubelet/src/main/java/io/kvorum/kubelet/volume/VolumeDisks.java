package io.kvorum.kubelet.volume;

import io.kvorum.files.DataMount;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.model.task.BoundedCall;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Reports the storage paths whose disks are not mounted. Not thread-safe. */
public final class VolumeDisks implements NodeMonitor.Check {
    private static final Duration API_LIMIT = Duration.ofSeconds(2);
    private static final int MAX_PATHS = 100;

    private final NodePaths paths;
    private final LocalPathRoots roots;

    /** The paths of the ConfigMap, which remain while the API server is unavailable. */
    private List<Path> configured = List.of();

    public VolumeDisks(NodePaths paths, LocalPathRoots roots) {
        this.paths = paths;
        this.roots = roots;
    }

    @Override
    public List<NodeProblem> run() {
        configured = BoundedCall.start(API_LIMIT, roots::configured)
                .within(API_LIMIT)
                .orElse(configured);
        return Stream.concat(Stream.of(paths.localVolumes(), paths.replicatedVolumes()), configured.stream())
                .distinct()
                .limit(MAX_PATHS)
                .flatMap(directory -> DataMount.OF_HOST.check(directory).stream())
                .map(problem -> new NodeProblem(ProblemKind.DISK_NOT_MOUNTED, problem))
                .toList();
    }
}
