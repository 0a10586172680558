package io.kvorum.server.health;

import io.kvorum.status.ClusterStatus;
import io.kvorum.supervisor.ServerComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Creates the components that report health. The server serves their routes, and starts them once it listens, which may be
 * without a quorum. */
public final class HealthComponents {
    private HealthComponents() {}

    public static List<ServerComponent> create(ServerContext context) {
        Supplier<ClusterStatus> status = () -> {
            throw new UnsupportedOperationException("the status is not collected yet");
        };
        List<ServerComponent> components = new ArrayList<>();
        components.addAll(StatusPageStartup.create(context, status));
        components.addAll(DoctorStartup.create(context));
        components.addAll(MetricsListeners.create(context));
        return components;
    }
}
