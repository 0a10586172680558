package io.kvorum.controlplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.kvorum.controllers.manager.ControllersConfig;
import io.kvorum.http.Endpoint;
import io.kvorum.pki.ServerCertificates;
import io.kvorum.scheduler.SchedulerConfig;
import io.kvorum.store.Fence;
import io.kvorum.store.LeaderRole;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LeaderTasksTest {
    private static final InstantSource CLOCK = InstantSource.system();

    private final PrometheusRegistry registry = new PrometheusRegistry();

    @TempDir
    private Path directory;

    @Test
    void closeStopsTasksThatStillWaitForTheApi() throws InterruptedException {
        var asked = new CountDownLatch(1);
        var ended = new CountDownLatch(1);
        Endpoint away = exchange -> {
            asked.countDown();
            exchange.respond(503, "text/plain", new byte[0]);
        };
        LeaderTasks tasks = tasks(away, (running, client, informers) -> running.started("further", ended::countDown));
        tasks.leadership(new Fence(1));
        assertThat(asked.await(1, TimeUnit.MINUTES)).isTrue();

        tasks.close();

        assertThat(ended.getCount()).isZero();
    }

    @Test
    void lostLeadershipCancelsTheStartAndTheNextTermStartsAgain() throws InterruptedException {
        var begun = new Semaphore(0);
        var ended = new Semaphore(0);
        LeaderTask counted = (running, client, informers) -> {
            running.started("counted", ended::release);
            begun.release();
        };
        try (LeaderTasks tasks = tasks(exchange -> exchange.respond(503, "text/plain", new byte[0]), counted)) {
            tasks.leadership(new Fence(1));
            assertThat(begun.tryAcquire(1, TimeUnit.MINUTES)).isTrue();

            tasks.leadership(null);
            assertThat(ended.tryAcquire(1, TimeUnit.MINUTES)).isTrue();

            tasks.leadership(new Fence(3));
            assertThat(begun.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
            assertThat(gauge("leader_election_master_status")).containsExactly(1.0, 1.0);
            assertThat(gauge("workqueue_depth")).isNotEmpty();
        }
        assertThat(gauge("leader_election_master_status")).containsExactly(0.0, 0.0);
        assertThat(gauge("workqueue_depth")).isEmpty();
    }

    @Test
    void startedTasksAreClosedWhenAnotherFailsToStart() throws InterruptedException {
        var ended = new CountDownLatch(1);
        LeaderTask failing = (running, client, informers) -> {
            running.started("first", ended::countDown);
            throw new IllegalStateException("the second asks an API that does not answer");
        };
        try (LeaderTasks tasks = tasks(exchange -> exchange.respond(503, "text/plain", new byte[0]), failing)) {
            tasks.leadership(new Fence(1));

            assertThat(ended.await(1, TimeUnit.MINUTES)).isTrue();
        }
    }

    private List<Double> gauge(String name) {
        return Samples.of(registry).entrySet().stream()
                .filter(sample -> sample.getKey().startsWith(name + "{"))
                .map(Map.Entry::getValue)
                .toList();
    }

    private LeaderTasks tasks(Endpoint api, LeaderTask further) {
        var certificates = ServerCertificates.open(directory.resolve("tls"), CLOCK);
        var keys = certificates.live(certificates.supervisor());
        return new LeaderTasks(
                new LeaderTasks.ApiAccess(api, keys, keys, keys),
                new LeaderTasks.Configs(
                        ControllersConfig.defaults(
                                certificates.serverCaPem(),
                                new ClusterSigners(certificates.serverCa(), certificates.clientCa()),
                                List.of("10.42.0.0/16")),
                        SchedulerConfig.defaults(new SecureRandom(), "box", new DeviceExpressions())),
                new LeaderMetrics(registry),
                new LeaderTasks.Duties(Set.of(LeaderRole.values()), _ -> {}, further),
                CLOCK);
    }
}
