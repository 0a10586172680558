package io.kvorum.server;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.http.HttpsServer;
import io.kvorum.kubelet.Kubelet;
import io.kvorum.model.ShutdownStack;
import io.kvorum.server.node.NodeShutdown;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Moves traffic away from a stopping server's process, before any of its components stops. Used by the thread that starts and stops the server. */
final class TrafficHandover {
    /** The time in which the other nodes remove an endpoint from their rules. */
    private static final Duration ENDPOINT_REMOVAL = Duration.ofMillis(700);

    private @Nullable Kubelet kubelet;
    private @Nullable VirtualIps virtualIps;
    private @Nullable HttpsServer listener;
    private @Nullable ApiServer api;
    private BooleanSupplier withdrawEndpoint = () -> false;

    void add(HttpsServer started) {
        listener = started;
    }

    void add(Kubelet started) {
        kubelet = started;
    }

    void add(VirtualIps started) {
        virtualIps = started;
    }

    /** @param withdraw removes this server from the Service {@code kubernetes}, and returns true if other servers remain in it */
    void add(ApiServer started, BooleanSupplier withdraw) {
        api = started;
        withdrawEndpoint = withdraw;
    }

    /** Runs the steps from the last to the first. One that fails, for example because the datastore has stopped, is logged, and the stop continues. */
    void run() {
        try (var steps = new ShutdownStack()) {
            steps.started("API clients", this::rejectNewConnections);
            steps.started("API endpoint", this::leaveEndpoints);
            steps.started("standby and virtual IPs", this::startStandby);
        }
    }

    /** The virtual IPs stay with this host's standby. Without one, they move to other servers. */
    private void startStandby() {
        boolean hasStandby = kubelet != null && !NodeShutdown.isHostShuttingDown() && kubelet.handOver();
        if (virtualIps != null && hasStandby) {
            virtualIps.leave();
        } else if (virtualIps != null) {
            virtualIps.handOver();
        }
    }

    private void leaveEndpoints() throws InterruptedException {
        if (withdrawEndpoint.getAsBoolean()) {
            Thread.sleep(ENDPOINT_REMOVAL);
        }
    }

    /** Frees the API port, tells clients to reconnect, and ends their watches. Other in-flight requests continue. */
    void rejectNewConnections() {
        Optional.ofNullable(listener).ifPresent(HttpsServer::rejectNew);
        Optional.ofNullable(api).ifPresent(ApiServer::endRemoteWatches);
    }
}
