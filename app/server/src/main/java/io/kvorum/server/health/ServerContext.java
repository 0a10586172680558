package io.kvorum.server.health;

import io.kvorum.apiserver.ApiServer;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.membership.ClusterMembership;
import io.kvorum.model.health.NodeMonitor;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.server.config.ServerConfig;
import io.kvorum.server.store.ServerStore;
import io.kvorum.status.StatusSource;
import io.kvorum.supervisor.ServerComponent;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The components of a running server that the health components read. */
public record ServerContext(
        ServerConfig config,
        ServerCertificates certificates,
        ServerStore store,
        ClusterMembership membership,
        ApiServer api,
        EventRecorder events,
        ServerComponent snapshots,
        List<StatusSource> features,
        NodeMonitor monitor,
        Supplier<Map<String, Boolean>> virtualIps,
        PrometheusRegistry metrics,
        TaskRegistry tasks,
        InstantSource clock) {}
