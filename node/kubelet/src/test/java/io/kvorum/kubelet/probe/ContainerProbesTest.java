package io.kvorum.kubelet.probe;

import static io.kvorum.kubelet.TaskFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.ProbeBuilder;
import io.kvorum.cri.CriClient;
import io.kvorum.kubelet.TaskFixture;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerProbesTest {
    @Test
    void readinessFollowsStartupAndTheTasksEndWithTheProbes(@TempDir Path directory) throws IOException {
        var _ = TaskRegistry.install();
        List<String> results = new CopyOnWriteArrayList<>();
        try (var application = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                var cri = new CriClient(directory.resolve("unused.sock"))) {
            var probe = new ProbeBuilder()
                    .withPeriodSeconds(1)
                    .withFailureThreshold(1)
                    .withNewTcpSocket()
                    .withNewPort(application.getLocalPort())
                    .endTcpSocket()
                    .build();
            var container = new ContainerBuilder()
                    .withName("main")
                    .withStartupProbe(probe)
                    .withReadinessProbe(probe)
                    .build();
            var subject = new Checks.Subject(container, "1", "127.0.0.1");
            try (var probes = new ContainerProbes("shop/till", new Checks(cri), subject, new Recorder(results))) {
                probes.begin(false);

                await(() -> results.contains("ready=true")
                        && TaskFixture.task("startup-probe").isEmpty());
                assertThat(TaskFixture.task("readiness-probe").map(TaskHealth::subject))
                        .contains("shop/till/main");

                stopListening(application);
                await(() -> results.contains("ready=false"));
                assertThat(results).containsExactly("started", "ready=true", "ready=false");
            }
        }
        await(() -> TaskFixture.task("readiness-probe").isEmpty());
    }

    private static void stopListening(ServerSocket application) throws IOException {
        application.close();
    }

    private record Recorder(List<String> results) implements ContainerProbes.Listener {
        @Override
        public void started() {
            results.add("started");
        }

        @Override
        public void ready(boolean ready) {
            results.add("ready=" + ready);
        }

        @Override
        public void failed(String kind, Optional<Duration> grace) {
            results.add(kind + " failed");
        }

        @Override
        public void checked(String kind, boolean isHealthy) {}

        @Override
        public void unhealthy(String message) {}

        @Override
        public void warning(String message) {}
    }
}
