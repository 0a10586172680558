package io.kvorum.server.health;

import io.kvorum.status.ClusterStatus;
import io.kvorum.supervisor.ServerComponent;
import java.util.List;
import java.util.function.Supplier;

/** Creates the status page. */
final class StatusPageStartup {
    private StatusPageStartup() {}

    static List<ServerComponent> create(ServerContext context, Supplier<ClusterStatus> status) {
        return List.of();
    }
}
