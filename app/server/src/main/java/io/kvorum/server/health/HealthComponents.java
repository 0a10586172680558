package io.kvorum.server.health;

import io.kvorum.datastore.SelectedDatastore;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.notifications.NotificationService;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.status.StatusService;
import io.kvorum.status.monitor.HealthHistory;
import io.kvorum.status.monitor.HealthMonitor;
import io.kvorum.status.monitor.ProblemMetric;
import io.kvorum.supervisor.ServerComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Creates the components that report health. The server serves their routes, and starts the components as soon as it listens, even if
 * the datastore has no quorum.
 */
public final class HealthComponents {
    private HealthComponents() {}

    /**
     * @param datastore null for embedded etcd
     * @param users creates the other components that read the status
     */
    public static List<ServerComponent> create(
            ServerContext context,
            @Nullable SelectedDatastore datastore,
            Function<StatusService, List<ServerComponent>> users) {
        StatusService status = StatusStartup.create(context, datastore);

        List<ServerComponent> components = new ArrayList<>(List.of(status));
        components.addAll(users.apply(status));
        var history = new HealthHistory(
                NodeFile.HEALTH_HISTORY.inServer(context.config().serverDirectory()));
        components.add(new HealthMonitor(status, history, new ProblemMetric(context.metrics())));
        components.addAll(StatusPageStartup.create(context, status::status, history));
        components.add(DoctorStartup.create(context.config(), context.membership(), context.clock()));
        components.addAll(MetricsListeners.create(context));
        components.add(notifications(context, status));
        return components;
    }

    /** @param components a result of {@link #create} */
    public static StatusService statusOf(List<ServerComponent> components) {
        return (StatusService) components.getFirst();
    }

    private static NotificationService notifications(ServerContext context, StatusService status) {
        ServerConfig config = context.config();
        var server = new NotificationService.LocalServer(
                config.node().name(), config.listener().port(), config.dataDir(), context.certificates());
        return new NotificationService(config.notifications(), server, status::status, context.clock());
    }
}
