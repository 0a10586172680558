package io.kvorum.server.health;

import io.kvorum.supervisor.ServerComponent;
import java.util.List;

/** Creates the metrics listeners of the controller manager and the scheduler. */
final class MetricsListeners {
    private MetricsListeners() {}

    static List<ServerComponent> create(ServerContext context) {
        return List.of();
    }
}
