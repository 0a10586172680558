package io.kvorum.kubelet.node;

import static io.kvorum.kubelet.TaskFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.UnixGrpcServer;
import io.kvorum.cri.runtime.RuntimeServiceGrpc;
import io.kvorum.cri.runtime.StatusRequest;
import io.kvorum.cri.runtime.StatusResponse;
import io.kvorum.http.HttpConfig;
import io.kvorum.http.PlainHttpServer;
import io.kvorum.kubelet.TaskFixture;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.eviction.PressureGauge;
import io.kvorum.kubelet.lab.FakeApi;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.linux.DiskAmount;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskRegistry;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the reporter and the health check with a fake API server and a fake runtime. */
@Timeout(120)
class NodeStatusReporterTest {
    private final TaskRegistry installed = TaskRegistry.install();
    private final TaskRegistry podTasks = new TaskRegistry();
    private final AtomicBoolean hasQuorum = new AtomicBoolean(true);
    private final ShutdownStack parts = new ShutdownStack();
    private final AtomicInteger runtimeTimeouts = new AtomicInteger();
    private ObjectApi api;
    private NodeHealthCheck health;
    private NodeStatusReporter reporter;

    @BeforeEach
    void createReporter(@TempDir Path directory) throws Exception {
        var fake = new FakeApi();
        var server = parts.started(
                "API", new PlainHttpServer(HttpConfig.listeningOn(new InetSocketAddress("127.0.0.1", 0)), exchange -> {
                    if (hasQuorum.get()) {
                        fake.handle(exchange);
                    } else {
                        exchange.respond(503, "text/plain", new byte[0]);
                    }
                }));
        server.start();
        Config settings = new ConfigBuilder(Config.empty())
                .withMasterUrl(
                        "http://127.0.0.1:" + server.addresses().getFirst().getPort())
                .withRequestRetryBackoffLimit(0)
                .build();
        api = new ObjectApi(parts.started(
                "client", new KubernetesClientBuilder().withConfig(settings).build()));
        Path socket = directory.resolve("cri.sock");
        var runtime = new RuntimeServiceGrpc.RuntimeServiceImplBase() {
            @Override
            public void status(StatusRequest request, StreamObserver<StatusResponse> response) {
                if (runtimeTimeouts.getAndDecrement() > 0) {
                    response.onError(Status.DEADLINE_EXCEEDED.asException());
                    return;
                }
                response.onNext(StatusResponse.getDefaultInstance());
                response.onCompleted();
            }
        };
        parts.started("runtime", new UnixGrpcServer(socket, runtime.bindService()));
        KubeletConfig config = TaskFixture.config(directory);
        InstantSource clock = InstantSource.system();
        var pressure = new PressureGauge(
                config.limits().eviction(), config.paths(), new HostInfo(), _ -> DiskAmount.NONE, clock);
        health = new NodeHealthCheck(
                parts.started("CRI", new CriClient(socket)),
                podTasks,
                new NodeHealthCheck.Readiness(() -> true, Optional::empty, Optional.empty()),
                pressure::look,
                List::of,
                TreeMap::new);
        reporter = parts.started(
                "reporter",
                new NodeStatusReporter(
                        config,
                        api,
                        parts.started("events", new EventRecorder(api, "kubelet", "h1", clock)),
                        "h1",
                        new NodeStatusReporter.Sources(health::now, health::runtimeVersion, Optional::empty),
                        clock));
    }

    @AfterEach
    void close() {
        parts.close();
    }

    @Test
    void oneTimeoutOfTheRuntimeKeepsTheNodeReady() {
        runtimeTimeouts.set(1);

        assertThat(health.now().trouble()).isEmpty();
    }

    @Test
    void aSecondTimeoutOfTheRuntimeMakesTheNodeNotReady() {
        runtimeTimeouts.set(2);

        assertThat(health.now().trouble()).get().asString().startsWith("container runtime is down");
    }

    @Test
    void theNodeIsNotReadyWhileANeededTaskFails() throws InterruptedException {
        reporter.start();
        reporter.awaitRegistered();
        assertThat(ready().getStatus()).isEqualTo("True");
        var nanos = new AtomicLong();
        var isBroken = new AtomicBoolean(true);
        parts.started(
                "task",
                BackgroundTask.named("pod-runtime-startup")
                        .neededForPods()
                        .reportingTo(podTasks, nanos::get)
                        .start(() -> {
                            if (isBroken.get()) {
                                throw new IllegalStateException("injected");
                            }
                        }));
        await(() -> !podTasks.broken().isEmpty());

        nanos.set(Duration.ofSeconds(10).toNanos());
        reporter.reportSoon();
        await(() -> ready().getStatus().equals("False"));
        assertThat(ready().getReason()).isEqualTo("KubeletNotReady");
        assertThat(ready().getMessage()).contains("pod-runtime-startup");

        isBroken.set(false);
        await(() -> ready().getStatus().equals("True"));
    }

    @Test
    void registrationWaitsForAQuorumWithoutCountingAsBroken() throws InterruptedException {
        hasQuorum.set(false);
        reporter.start();
        await(() -> TaskFixture.task("node-registration")
                .flatMap(TaskHealth::sinceFailure)
                .isPresent());
        assertThat(installed.broken()).extracting(TaskHealth::name).doesNotContain("node-registration");

        hasQuorum.set(true);
        reporter.awaitRegistered();
        await(() ->
                api.find(Lease.class, new ObjectKey("kube-node-lease", "h1")).isPresent());
    }

    private NodeCondition ready() {
        return api.find(Node.class, ObjectKey.ofCluster("h1")).orElseThrow().getStatus().getConditions().stream()
                .filter(condition -> condition.getType().equals("Ready"))
                .findFirst()
                .orElseThrow();
    }
}
