package io.kvorum.kubelet.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.cri.runtime.ContainerConfig;
import io.kvorum.cri.runtime.Device;
import io.kvorum.cri.runtime.KeyValue;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.plugin.PluginFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DeviceManagerTest {
    private final Path directory;
    private final List<io.kvorum.cri.runtime.Container> running = new ArrayList<>();
    private volatile CompletableFuture<Void> runtimeIsAsked = new CompletableFuture<>();
    private volatile CompletableFuture<Void> runtimeAnswers = CompletableFuture.completedFuture(null);
    private DeviceManager devices;

    DeviceManagerTest(@TempDir Path directory) {
        this.directory = directory;
        this.devices = started();
    }

    private DeviceManager started() {
        DeviceManager started = new DeviceManager(directory, this::containers);
        started.start();
        return started;
    }

    private List<io.kvorum.cri.runtime.Container> containers() {
        runtimeIsAsked.complete(null);
        runtimeAnswers.join();
        return running;
    }

    @AfterEach
    void close() {
        devices.close();
    }

    @Test
    void theNodeCountsTheDevicesThatAPluginReports() {
        try (FakeDevicePlugin plugin = registered(Map.of("door", "Healthy", "till", "Unhealthy"))) {
            awaitCount(2, 1);

            plugin.tell(Map.of("door", "Healthy", "till", "Healthy", "yard", "Healthy"));

            awaitCount(3, 3);
        }
        awaitCount(3, 0);
    }

    @Test
    void reregisteredPluginIsWatchedOnlyOnce() throws InterruptedException {
        try (FakeDevicePlugin plugin = registered(Map.of("door", "Healthy"))) {
            awaitCount(1, 1);

            plugin.register();

            assertThat(plugin.awaitEndOfCall()).isTrue();
            plugin.tell(Map.of("door", "Healthy", "till", "Healthy"));
            awaitCount(2, 2);
        }
    }

    @Test
    void aContainerGetsTheSettingsFromThePluginsAllocateResponse() {
        try (var _ = registered(Map.of("door", "Healthy"))) {
            awaitCount(1, 1);
            Pod pod = pod("a", camera("web", 1));

            ContainerConfig config = devices.give(pod, container(pod))
                    .addTo(ContainerConfig.newBuilder()
                            .addEnvs(KeyValue.newBuilder().setKey("PATH").setValue("/own"))
                            .build());

            assertThat(config.getDevicesList())
                    .containsExactly(Device.newBuilder()
                            .setContainerPath("/dev/door")
                            .setHostPath("/dev/host-door")
                            .setPermissions("rw")
                            .build());
            assertThat(config.getEnvsList())
                    .extracting(each -> each.getKey() + "=" + each.getValue())
                    .containsExactly("PATH=/own", "CAMERAS=door");
            assertThat(config.getMounts(0).getHostPath()).isEqualTo("/opt/lens");
            assertThat(config.getMounts(0).getReadonly()).isTrue();
            assertThat(config.getUnknownFields().getField(17).getLengthDelimitedList())
                    .hasSize(1);
        }
    }

    @Test
    void aPluginThatRequiresPreStartIsCalledWithTheDevices() {
        try (FakeDevicePlugin plugin = registered(Map.of("door", "Healthy"))) {
            awaitCount(1, 1);

            assertThat(given(pod("a", camera("web", 1)))).containsExactly("door");

            assertThat(plugin.prepared()).containsExactly("door");
        }
    }

    @Test
    void aDeviceIsNotReallocatedUntilItsPodHasTerminated() {
        try (var _ = registered(Map.of("door", "Healthy"))) {
            awaitCount(1, 1);
            Pod first = pod("a", camera("web", 1));
            Pod second = pod("b", camera("web", 1));
            devices.give(first, container(first));

            assertThatThrownBy(() -> devices.give(second, container(second)))
                    .isInstanceOf(SetupFailed.class)
                    .hasMessage(
                            "requested 1 of shop.example/camera, but only 0 of the 1 healthy devices on this node are free");

            devices.release("a");
            assertThat(given(second)).containsExactly("door");
        }
    }

    @Test
    void aRunningContainerKeepsItsDeviceAcrossAKubeletRestart() {
        Pod first = pod("a", camera("web", 1));
        Pod second = pod("b", camera("web", 1));
        try (var _ = registered(Map.of("door", "Healthy", "till", "Healthy"))) {
            awaitCount(2, 2);
            ContainerConfig config = devices.give(first, container(first)).addTo(ContainerConfig.getDefaultInstance());
            running.add(io.kvorum.cri.runtime.Container.newBuilder()
                    .putAllAnnotations(config.getAnnotationsMap())
                    .build());
        }
        devices.close();
        devices = started();

        assertThatThrownBy(() -> devices.give(second, container(second)))
                .hasMessage("waiting for the device plugin of shop.example/camera to register on this node");

        try (var _ = registered(Map.of("door", "Healthy", "till", "Healthy"))) {
            awaitCount(2, 2);
            assertThat(given(second)).containsExactly("till");
            assertThat(given(first)).containsExactly("door");
        }
    }

    @Test
    void aPluginCanRegisterWhileTheRuntimeIsUnresponsive() {
        Pod pod = pod("a", camera("web", 1));
        try (FakeDevicePlugin plugin = registered(Map.of("door", "Healthy"))) {
            awaitCount(1, 1);
            runtimeAnswers = new CompletableFuture<Void>().orTimeout(60, TimeUnit.SECONDS);
            var given = CompletableFuture.supplyAsync(() -> given(pod), Thread::startVirtualThread);
            runtimeIsAsked.orTimeout(30, TimeUnit.SECONDS).join();

            plugin.register();

            awaitCount(1, 1);
            runtimeAnswers.complete(null);
            assertThat(given).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(List.of("door"));
        }
    }

    @Test
    void aPodThatTerminatesDuringTheFirstContainerListFreesItsDevice() {
        Pod ending = pod("a", camera("web", 1));
        Pod next = pod("b", camera("web", 1));
        try (var _ = registered(Map.of("door", "Healthy"))) {
            awaitCount(1, 1);
            running.add(io.kvorum.cri.runtime.Container.newBuilder()
                    .putAllAnnotations(devices.give(ending, container(ending))
                            .addTo(ContainerConfig.getDefaultInstance())
                            .getAnnotationsMap())
                    .build());
        }
        devices.close();
        devices = started();
        runtimeIsAsked = new CompletableFuture<>();
        try (var _ = registered(Map.of("door", "Healthy"))) {
            awaitCount(1, 1);
            runtimeAnswers = new CompletableFuture<Void>().orTimeout(60, TimeUnit.SECONDS);
            var given = CompletableFuture.supplyAsync(() -> given(next), Thread::startVirtualThread);
            runtimeIsAsked.orTimeout(30, TimeUnit.SECONDS).join();

            devices.release("a");

            runtimeAnswers.complete(null);
            assertThat(given).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(List.of("door"));
        }
    }

    /** As on a full disk: after a restart pods would otherwise run without their devices. */
    @Test
    void aPluginIsRejectedUntilItsResourceCanBePersisted() throws IOException {
        Path resources = Files.createDirectory(directory.resolve("resources"));
        try (var plugin = new FakeDevicePlugin(directory, Map.of("door", "Healthy"))) {
            assertThatThrownBy(plugin::register).isInstanceOf(PluginFailed.class);
            assertThat(devices.counts()).isEmpty();

            Files.delete(resources);
            plugin.register();
            assertThat(resources).content().isEqualTo(FakeDevicePlugin.RESOURCE + "\n");
        }
    }

    @Test
    void sequentialContainersReuseTheSameDevice() {
        try (var _ = registered(Map.of("door", "Healthy"))) {
            awaitCount(1, 1);
            Pod pod = new PodBuilder(pod("a", camera("web", 1)))
                    .editSpec()
                    .withInitContainers(camera("focus", 1))
                    .endSpec()
                    .build();

            assertThat(devices.give(pod, pod.getSpec().getInitContainers().getFirst())
                            .ids())
                    .containsEntry(FakeDevicePlugin.RESOURCE, List.of("door"));
            assertThat(given(pod)).containsExactly("door");
        }
    }

    private FakeDevicePlugin registered(Map<String, String> health) {
        FakeDevicePlugin plugin = new FakeDevicePlugin(directory, health);
        plugin.register();
        return plugin;
    }

    private void awaitCount(int all, int healthy) {
        long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (!devices.counts().equals(Map.of(FakeDevicePlugin.RESOURCE, new DeviceCount(all, healthy)))) {
            assertThat(System.nanoTime()).as("devices are %s", devices.counts()).isLessThan(end);
            LockSupport.parkNanos(1_000_000);
        }
    }

    private List<String> given(Pod pod) {
        return devices.give(pod, container(pod)).ids().get(FakeDevicePlugin.RESOURCE);
    }

    private static Container container(Pod pod) {
        return pod.getSpec().getContainers().getFirst();
    }

    private static Pod pod(String uid, Container container) {
        return new PodBuilder()
                .withNewMetadata()
                .withUid(uid)
                .endMetadata()
                .withNewSpec()
                .withContainers(container)
                .endSpec()
                .build();
    }

    private static Container camera(String name, int count) {
        return new ContainerBuilder()
                .withName(name)
                .withNewResources()
                .addToLimits(FakeDevicePlugin.RESOURCE, new Quantity(Integer.toString(count)))
                .endResources()
                .build();
    }
}
