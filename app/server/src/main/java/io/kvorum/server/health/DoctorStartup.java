package io.kvorum.server.health;

import io.kvorum.supervisor.ServerComponent;
import java.util.List;

/** Creates the routes that {@code k3s doctor} queries on each server. */
final class DoctorStartup {
    private DoctorStartup() {}

    static List<ServerComponent> create(ServerContext context) {
        return List.of();
    }
}
