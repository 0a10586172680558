package io.kvorum.server.node;

import io.kvorum.nodestate.NodeFile;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ends all that outlasts a node's process: containers, mounts, network rules and the standby. Keeps the data. Stateless. */
public final class NodeTeardown {
    private static final Logger LOG = LoggerFactory.getLogger(NodeTeardown.class);
    private static final Duration DEADLINE = Duration.ofMinutes(3);

    private NodeTeardown() {}

    /** Call it while this process runs no kubelet. Does nothing for a node that has never had one, because the host may have another node. */
    public static void run(Path dataDirectory) {
        if (Files.notExists(NodeFile.KUBELET_CLIENT_CERTIFICATE.in(dataDirectory))
                || Files.notExists(NodeFile.RUN.path())) {
            return;
        }
        String script = KubeletStartup.distribution().resolve("lib/killall.sh").toString();
        try {
            var _ = Command.of(
                            DEADLINE,
                            "env",
                            "-u",
                            "NOTIFY_SOCKET",
                            "K3S_DATA_DIR=" + dataDirectory.toAbsolutePath(),
                            "sh",
                            script,
                            "--keep-services")
                    .runOrThrow();
            LOG.atWarn().log("stopped this node's containers, network rules and standby; its data is unchanged");
        } catch (CommandFailed e) {
            LOG.atError().setCause(e).log("failed to stop this node's containers; run k3s-killall.sh");
        }
    }
}
