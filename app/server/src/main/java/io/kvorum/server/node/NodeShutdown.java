package io.kvorum.server.node;

import io.kvorum.drbd.NodeVolumes;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.kubelet.config.ShutdownSettings;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import io.kvorum.server.host.SystemdNotifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements graceful node shutdown. When the host shuts down, the init system stops the service before it stops the network and kills
 * the remaining processes, so the kubelet stops its pods when the service stops. If only the service is stopped or restarted, pods keep
 * running. Closed before the kubelet.
 */
public final class NodeShutdown implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeShutdown.class);
    private static final Duration QUERY_DEADLINE = Duration.ofSeconds(10);
    /** Time for the rest of the service to stop after the pods. */
    private static final Duration MARGIN = Duration.ofSeconds(90);

    private final Kubelet kubelet;
    private final NodeVolumes volumes;

    public NodeShutdown(Kubelet kubelet, NodeVolumes volumes) {
        this.volumes = volumes;
        this.kubelet = kubelet;
    }

    @Override
    public void close() {
        ShutdownSettings settings = kubelet.shutdownSettings();
        if (!isHostShuttingDown()) {
            return;
        }
        if (settings.isEnabled()) {
            LOG.atInfo().log("the host is shutting down, stopping pods");
        }
        SystemdNotifier.ofEnvironment().extendTimeout(settings.total().plus(MARGIN));
        try {
            kubelet.shutDown();
            if (settings.isEnabled()) {
                LOG.atInfo().log("all pods are stopped");
                volumes.shutDown();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    public static boolean isHostShuttingDown() {
        try {
            if (Files.isDirectory(Path.of("/run/systemd/system"))) {
                String state = Command.of(
                                QUERY_DEADLINE, "env", "-u", "NOTIFY_SOCKET", "systemctl", "is-system-running")
                        .run()
                        .output();
                return state.strip().equals("stopping");
            }
            Path runlevel = Path.of("/run/openrc/softlevel");
            return Files.exists(runlevel)
                    && List.of("shutdown", "reboot")
                            .contains(Files.readString(runlevel).strip());
        } catch (CommandFailed | IOException failure) {
            LOG.atWarn()
                    .addKeyValue("why", failure.getMessage())
                    .log("cannot determine whether the host is shutting down; pods keep running");
            return false;
        }
    }
}
