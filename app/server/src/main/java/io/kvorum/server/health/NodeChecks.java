package io.kvorum.server.health;

import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.health.NodeMonitor.Schedule;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.status.node.HostMeasurements;
import java.nio.file.Path;
import java.time.Duration;

/** Creates the monitor of a node, with the checks that every host needs. Other components add their own. Stateless. */
public final class NodeChecks {
    private NodeChecks() {}

    public static NodeMonitor ofServer(ServerConfig config) {
        NodeMonitor monitor = ofHost(config.dataDir(), config.node());
        if (DoctorSettings.storesData(config)) {
            HostMeasurements.addDatastoreTo(monitor, config.dataDir().resolve("server/db"));
        }
        return monitor;
    }

    public static NodeMonitor ofHost(Path dataDir, ServerConfig.NodeSettings node) {
        var monitor = new NodeMonitor(System::nanoTime);
        HostMeasurements.addTo(monitor, dataDir);
        monitor.measure(Schedule.every(Duration.ofMinutes(1)), node.files()::check);
        monitor.start();
        return monitor;
    }
}
