package io.kvorum.server.host;

import io.kvorum.files.DataMount;
import io.kvorum.model.OperatorError;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeProblem;
import io.kvorum.model.health.ProblemKind;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.server.config.ServerConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the directories of a node that may be on separate disks. The node does not start without the disks of its own state. For the
 * other directories, each writer asks {@link DataMount}, and the status reports the problem. Stateless.
 */
public final class DataDisks {
    private static final Logger LOG = LoggerFactory.getLogger(DataDisks.class);
    private static final List<NodeFile> STATE =
            List.of(NodeFile.SERVER, NodeFile.DB, NodeFile.ETCD, NodeFile.AGENT, NodeFile.CONTAINERD_ROOT);

    private DataDisks() {}

    /** Returns the reason why a node cannot start. Changes no file. */
    public static Optional<String> problem(Path dataDir) {
        return DataMount.OF_HOST
                .problem(dataDir)
                .map(problem -> "the data directory " + problem)
                .or(() -> state(dataDir)
                        .flatMap(directory -> DataMount.OF_HOST.problem(directory).stream())
                        .findFirst());
    }

    /** @throws OperatorError if there is a {@link #problem} */
    public static void rejectUnmounted(Path dataDir) {
        problem(dataDir).ifPresent(problem -> {
            throw new OperatorError(problem);
        });
    }

    /** Call it before the node starts. */
    public static void enableRecords() {
        try {
            DataMount.OF_HOST.enableRecords();
        } catch (IOException failure) {
            LOG.atDebug().setCause(failure).log("cannot record mount points");
        }
    }

    /** Call it when the node owns the data directory. A full disk or a read-only /etc must not stop the node. */
    public static void save(Path dataDir) {
        try {
            DataMount.OF_HOST.save(dataDir);
        } catch (IOException failure) {
            LOG.atWarn()
                    .addKeyValue("reason", failure.getMessage())
                    .log("failed to record the mount point of the data directory");
        }
        state(dataDir).forEach(DataMount.OF_HOST::check);
    }

    private static Stream<Path> state(Path dataDir) {
        return STATE.stream().map(row -> row.in(dataDir));
    }

    /** Reports the missing disks of a server. The kubelet reports those of volumes, and backups those of their targets. */
    public static void addServerTo(NodeMonitor monitor, ServerConfig config) {
        List<Path> directories = new ArrayList<>(List.of(
                config.snapshots().directory(),
                DataMount.directoryOf(config.kubeconfig().file())));
        Optional.ofNullable(config.apiserverArguments().get("audit-log-path"))
                .filter(name -> !name.isEmpty() && !name.equals("-"))
                .ifPresent(name -> directories.add(DataMount.directoryOf(Path.of(name))));
        addTo(monitor, directories);
    }

    /** Reports the missing disks of these directories and of the log file. */
    public static void addTo(NodeMonitor monitor, List<Path> directories) {
        List<Path> all = Stream.concat(directories.stream(), Logging.directory().stream())
                .toList();
        monitor.measure(
                NodeMonitor.Schedule.every(Duration.ofSeconds(20)),
                () -> all.stream()
                        .flatMap(directory -> DataMount.OF_HOST.check(directory).stream())
                        .map(problem -> new NodeProblem(ProblemKind.DISK_NOT_MOUNTED, problem))
                        .toList());
    }
}
