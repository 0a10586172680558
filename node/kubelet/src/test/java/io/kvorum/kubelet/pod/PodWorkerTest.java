package io.kvorum.kubelet.pod;

import static io.kvorum.kubelet.TaskFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.UnixGrpcServer;
import io.kvorum.cri.runtime.ListContainersRequest;
import io.kvorum.cri.runtime.ListContainersResponse;
import io.kvorum.cri.runtime.ListPodSandboxRequest;
import io.kvorum.cri.runtime.ListPodSandboxResponse;
import io.kvorum.cri.runtime.PodSandbox;
import io.kvorum.cri.runtime.RuntimeServiceGrpc;
import io.kvorum.kubelet.TaskFixture;
import io.kvorum.kubelet.cgroup.CgroupFixture;
import io.kvorum.kubelet.claims.DraDrivers;
import io.kvorum.kubelet.claims.DraManager;
import io.kvorum.kubelet.config.IsolationSettings;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.CsiDrivers;
import io.kvorum.kubelet.csi.CsiMounter;
import io.kvorum.kubelet.devices.DeviceManager;
import io.kvorum.kubelet.image.ImagePulls;
import io.kvorum.kubelet.image.PullRecords;
import io.kvorum.kubelet.image.RegistryProbe;
import io.kvorum.kubelet.image.RegistryPulls;
import io.kvorum.kubelet.image.SiteImages;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.SecurityModules;
import io.kvorum.kubelet.meter.KubeletMeters;
import io.kvorum.kubelet.meter.RuntimeCallMeters;
import io.kvorum.kubelet.meter.VolumeMeters;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import io.kvorum.kubelet.pod.state.PodEvents;
import io.kvorum.kubelet.probe.ProbeResults;
import io.kvorum.kubelet.volume.FakeClusterObjects;
import io.kvorum.kubelet.volume.FakeImageVolumes;
import io.kvorum.kubelet.volume.FakeMounts;
import io.kvorum.kubelet.volume.PodVolumes;
import io.kvorum.kubelet.volume.VolumeFixture;
import io.kvorum.model.IpFamily;
import io.kvorum.model.ShutdownStack;
import io.kvorum.model.task.TaskHealth;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.network.AddressRequests;
import io.kvorum.network.LocalPods;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a worker's lifecycle with a runtime that has no containers. */
class PodWorkerTest {
    private final TaskRegistry tasks = TaskRegistry.install();
    private final ShutdownStack parts = new ShutdownStack();
    private final AtomicBoolean isListStale = new AtomicBoolean();
    private final AtomicBoolean isClockBroken = new AtomicBoolean();
    private final AtomicInteger runtimeFailuresLeft = new AtomicInteger();
    private final AtomicInteger apiFailuresLeft = new AtomicInteger();
    private final List<String> deleted = new CopyOnWriteArrayList<>();
    /** Only a relist shows these. */
    private final List<PodSandbox> sandboxes = new CopyOnWriteArrayList<>();

    private final List<String> unproved = new CopyOnWriteArrayList<>();
    private final Pod terminating = VolumeFixture.pod()
            .editMetadata()
            .withDeletionTimestamp("2020-01-01T00:00:00Z")
            .endMetadata()
            .build();
    private Path podDirectory;
    private PodWorkers workers;

    @BeforeEach
    void createWorkers(@TempDir Path directory) throws Exception {
        Path socket = directory.resolve("cri.sock");
        parts.started("runtime", new UnixGrpcServer(socket, new EmptyRuntime().bindService()));
        CriClient cri = parts.started("CRI", new CriClient(socket));
        KubeletConfig config = TaskFixture.config(directory);
        NodePaths paths = config.paths();
        podDirectory =
                Files.createDirectories(paths.pod(terminating.getMetadata().getUid()));
        var objects = new FakeClusterObjects();
        var mounts = new FakeMounts();
        var csi = new CsiMounter(paths, objects, new CsiDrivers(), mounts, Duration.ofMillis(1));
        var sources = new PodVolumes.Sources(csi, new FakeImageVolumes(mounts), new VolumeMeters());
        var images = new ImagePulls.Sources(
                new RegistryPulls(
                        cri, _ -> List.of(), new PullRecords(directory.resolve("pulls"), _ -> Optional.empty())),
                new RegistryProbe(_ -> List.of()),
                new NoArchives(),
                SiteImages.NONE);
        var context = new PodWorkerContext(
                config,
                cri,
                objects,
                new ImagePulls(images, objects, new ImagePulls.Limits(Duration.ofSeconds(1), 2), this::now),
                new PodVolumes(paths, objects, sources, mounts, this::now),
                new DeviceManager(directory.resolve("devices"), List::of),
                new DraManager(paths, objects, new DraDrivers(), List.of()),
                Optional.empty(),
                new AddressRequests(directory.resolve("addresses"), new LocalPods(List.of(IpFamily.IPV4))),
                () -> true,
                _ -> false,
                new CgroupFixture(directory.resolve("cgroup"), CgroupDriver.CGROUPFS).pods(IsolationSettings.DEFAULT),
                new NoEvents(),
                new ProbeResults(),
                KubeletMeters.create(new RuntimeCallMeters()),
                new PodWorkerContext.Machine("h1", 2000, 1L << 32, 1L << 36, new SecurityModules(false, false)),
                Optional::empty,
                this::now);
        workers = parts.started(
                "workers",
                new PodWorkers(context, new Sink(), new LocalPods(List.of(IpFamily.IPV4)), isListStale::get));
        workers.markAllPodsKnown(unproved::contains);
    }

    @AfterEach
    void close() {
        parts.close();
    }

    @Test
    void theWorkerRemovesThePodAndEndsWithItsApiObject() {
        workers.set(terminating);
        await(() -> !deleted.isEmpty());
        assertThat(podDirectory).doesNotExist();
        assertThat(TaskFixture.task("pod-worker")).isPresent();

        workers.delete(terminating);
        await(() -> TaskFixture.task("pod-worker").isEmpty()
                && TaskFixture.task("pod-status").isEmpty());
        assertThat(deleted).containsExactly("till");
    }

    @Test
    void anUnexpectedExceptionIsReportedForThePodAloneAndRecovers() {
        isClockBroken.set(true);
        workers.set(terminating);

        TaskHealth failed = TaskFixture.awaitState("pod-worker", TaskHealth.State.FAILED);
        assertThat(failed.subject()).isEqualTo("shop/till");
        assertThat(failed.isNeededForPods()).isFalse();

        isClockBroken.set(false);
        await(() -> !deleted.isEmpty());
        TaskFixture.awaitState("pod-worker", TaskHealth.State.HEALTHY);
    }

    @Test
    void outagesAreRetriedWithoutFailingThePodsTasks() {
        runtimeFailuresLeft.set(1);
        apiFailuresLeft.set(Integer.MAX_VALUE);
        workers.set(terminating);

        await(() -> apiFailuresLeft.get() < Integer.MAX_VALUE - 1);
        assertThat(tasks.all())
                .filteredOn(task -> task.subject().equals("shop/till"))
                .hasSize(2)
                .allSatisfy(task -> assertThat(task.sinceFailure()).isEmpty());

        apiFailuresLeft.set(0);
        await(() -> !deleted.isEmpty());
    }

    @Test
    void aJobFromAStaleListWaitsAndIsRemovedIfTheCurrentListLacksIt() {
        Pod job = VolumeFixture.pod()
                .editSpec()
                .withRestartPolicy("OnFailure")
                .endSpec()
                .build();
        isListStale.set(true);
        workers.set(job);

        await(() -> workers.actualStatus(job.getMetadata().getUid()).isPresent());
        assertThat(workers.waitingPods())
                .containsEntry("shop/till", "it runs to completion, and may have run on another node");

        workers.delete(job);
        isListStale.set(false);
        await(() -> TaskFixture.task("pod-worker").isEmpty());
        assertThat(workers.waitingPods()).isEmpty();
        assertThat(podDirectory).doesNotExist();
    }

    @Test
    void aStaleListDoesNotBringBackAPodThatTheNodeHasRemoved() throws Exception {
        Files.delete(podDirectory);
        isListStale.set(true);
        workers.set(VolumeFixture.pod().build());

        await(() -> !workers.waitingPods().isEmpty());
        assertThat(workers.waitingPods())
                .containsEntry("shop/till", "it has not run on this node, or was removed from it");
    }

    @Test
    void aPodWhoseAbsenceIsNotProvedIsKeptUnlessAnotherHasItsName() throws Exception {
        unproved.addAll(List.of("1", "2"));
        Path unread = addSandbox("unread", "1");
        Path replaced = addSandbox("till", "2");
        Path orphan = addSandbox("orphan", "3");
        workers.set(terminating);

        workers.start();

        await(() -> Files.notExists(replaced) && Files.notExists(orphan));
        assertThat(tasks.all()).extracting(TaskHealth::subject).doesNotContain("shop/unread");
        assertThat(unread).exists();
    }

    /** Returns the pod's directory. */
    private Path addSandbox(String name, String uid) throws IOException {
        sandboxes.add(PodSandbox.newBuilder()
                .setId(uid)
                .putLabels(PodLabels.POD_NAMESPACE, "shop")
                .putLabels(PodLabels.POD_NAME, name)
                .putLabels(PodLabels.POD_UID, uid)
                .build());
        return Files.createDirectory(podDirectory.resolveSibling(uid));
    }

    private Instant now() {
        if (isClockBroken.get()) {
            throw new IllegalStateException("injected");
        }
        return Instant.now();
    }

    private final class EmptyRuntime extends RuntimeServiceGrpc.RuntimeServiceImplBase {
        @Override
        public void listPodSandbox(ListPodSandboxRequest request, StreamObserver<ListPodSandboxResponse> response) {
            if (runtimeFailuresLeft.getAndDecrement() > 0) {
                response.onError(Status.UNAVAILABLE.asRuntimeException());
                return;
            }
            boolean isRelist = request.getFilter().getLabelSelectorCount() == 0;
            response.onNext(ListPodSandboxResponse.newBuilder()
                    .addAllItems(isRelist ? sandboxes : List.of())
                    .build());
            response.onCompleted();
        }

        @Override
        public void listContainers(ListContainersRequest request, StreamObserver<ListContainersResponse> response) {
            response.onNext(ListContainersResponse.getDefaultInstance());
            response.onCompleted();
        }
    }

    private final class Sink implements PodStatusSink {
        @Override
        public void publish(Pod pod, PodStatus status) {
            if (apiFailuresLeft.getAndDecrement() > 0) {
                throw new KubernetesClientException("no quorum", 503, null);
            }
        }

        @Override
        public void delete(Pod pod) {
            deleted.add(pod.getMetadata().getName());
        }
    }

    private static final class NoEvents implements PodEvents {
        @Override
        public void normal(Pod pod, Optional<String> container, String reason, String message) {}

        @Override
        public void warning(Pod pod, Optional<String> container, String reason, String message) {}
    }

    private static final class NoArchives implements ImagePulls.SpareImages {
        @Override
        public boolean bring(String image) {
            return false;
        }

        @Override
        public boolean bringBack(String image) {
            return false;
        }
    }
}
