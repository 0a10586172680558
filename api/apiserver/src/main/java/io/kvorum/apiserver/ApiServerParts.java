package io.kvorum.apiserver;

import io.kvorum.apiserver.audit.Audit;
import io.kvorum.apiserver.discovery.HealthCheck;
import io.kvorum.apiserver.proxy.KubeletTunnels;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.pki.token.ServiceAccountTokens;
import io.kvorum.registry.Registry;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;

/**
 * Dependencies of the API server. The composition root starts and closes them.
 *
 * @param kubeletTls verifies kubelets and presents the server's client certificate; called for each connection, and must return the same
 *     object until certificates change
 * @param tunnels to kubelets that cannot be reached at their address
 * @param frontProxy presents the front proxy certificate to aggregated API servers
 * @param chance thread-safe and unpredictable, such as SecureRandom
 * @param checks additional readiness checks, such as the datastore's
 * @param tasks the background tasks that {@code /healthz} and {@code /metrics} report
 */
public record ApiServerParts(
        Registry registry,
        ServiceAccountTokens tokens,
        Supplier<SSLContext> kubeletTls,
        KubeletTunnels tunnels,
        KeyManager frontProxy,
        Audit audit,
        PrometheusRegistry metrics,
        InstantSource clock,
        RandomGenerator chance,
        List<HealthCheck> checks,
        TaskRegistry tasks) {
    public ApiServerParts {
        checks = List.copyOf(checks);
    }
}
