package io.kvorum.kubelet.server.metrics;

import static io.kvorum.cri.runtime.ContainerState.CONTAINER_EXITED;
import static io.kvorum.cri.runtime.ContainerState.CONTAINER_RUNNING;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.stub.StreamObserver;
import io.kvorum.cri.CallListener;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.UnixGrpcServer;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.cri.runtime.ImageFsInfoRequest;
import io.kvorum.cri.runtime.ImageFsInfoResponse;
import io.kvorum.cri.runtime.ImageServiceGrpc;
import io.kvorum.cri.runtime.ListContainerStatsRequest;
import io.kvorum.cri.runtime.ListContainerStatsResponse;
import io.kvorum.cri.runtime.ListContainersRequest;
import io.kvorum.cri.runtime.ListContainersResponse;
import io.kvorum.cri.runtime.RuntimeServiceGrpc;
import io.kvorum.kubelet.TaskFixture;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.pod.runtime.PodLabels;
import io.kvorum.kubelet.pod.runtime.RuntimeObserver;
import io.kvorum.model.IpFamily;
import io.kvorum.model.ShutdownStack;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests every metrics path with a runtime that also reports exited containers, as containerd 2 does. */
class RestartedContainerMetricsTest {
    private final ListContainersResponse.Builder containers = ListContainersResponse.newBuilder();
    private final ListContainerStatsResponse.Builder stats = ListContainerStatsResponse.newBuilder();

    @AutoClose
    private final ShutdownStack parts = new ShutdownStack();

    @TempDir
    private Path directory;

    private CriClient cri;

    @BeforeEach
    void start() throws Exception {
        add("web", "new", CONTAINER_RUNNING, 7);
        add("web", "new", CONTAINER_EXITED, 3);
        add("web", "terminating", CONTAINER_RUNNING, 2);
        add("job", "completed", CONTAINER_EXITED, 1);
        Path socket = directory.resolve("cri.sock");
        parts.started("runtime", new UnixGrpcServer(socket, new Containers().bindService()));
        Path images = directory.resolve("images.sock");
        parts.started("images", new UnixGrpcServer(images, new Images().bindService()));
        cri = parts.started("CRI", new CriClient(socket, images, CallListener.NONE));
    }

    /** @param value the creation time and every measurement */
    private void add(String pod, String uid, ContainerState state, long value) {
        Map<String, String> labels = Map.of(
                PodLabels.POD_NAMESPACE,
                "default",
                PodLabels.POD_NAME,
                pod,
                PodLabels.POD_UID,
                uid,
                PodLabels.CONTAINER_NAME,
                "main");
        containers
                .addContainersBuilder()
                .setId("c" + value)
                .setState(state)
                .setCreatedAt(value)
                .putAllLabels(labels)
                .getMetadataBuilder()
                .setName("main");
        var measured = stats.addStatsBuilder();
        measured.getAttributesBuilder().setId("c" + value).putAllLabels(labels);
        measured.getCpuBuilder().getUsageCoreNanoSecondsBuilder().setValue(value);
        measured.getMemoryBuilder().getWorkingSetBytesBuilder().setValue(value);
        measured.getWritableLayerBuilder().getUsedBytesBuilder().setValue(value);
    }

    @Test
    void resourceMetricsHaveOneSeriesForEachRunningContainer() {
        String text = new ResourceMetrics(cri, new HostInfo()).text();

        assertThat(text.lines().filter(line -> line.contains("working_set_bytes{")))
                .containsExactly(
                        "container_memory_working_set_bytes{container=\"main\",namespace=\"default\",pod=\"web\"} 7",
                        "pod_memory_working_set_bytes{namespace=\"default\",pod=\"web\"} 7");
        assertThat(text.lines().map(line -> line.substring(0, line.lastIndexOf(' '))))
                .doesNotHaveDuplicates();
        assertThat(text).doesNotContain("pod=\"job\"");
    }

    @Test
    void cadvisorMetricsHaveOneSeriesForEachRunningContainer() {
        String text = new ContainerMetrics(cri, List::of, CgroupDriver.CGROUPFS, directory).text(Instant.EPOCH);

        assertThat(text.lines().filter(line -> line.startsWith("container_fs_usage_bytes{container=")))
                .singleElement()
                .asString()
                .endsWith(" 7");
    }

    @Test
    void summaryHasOneEntryForEachRunningContainer() throws Exception {
        var volumes = new VolumeMetrics(TreeMap::new, _ -> Optional.empty());
        JsonNode pods = new StatsSummary(cri, List::of, volumes, TaskFixture.config(directory), CgroupDriver.CGROUPFS)
                .at(Instant.now())
                .path("pods");

        assertThat(pods.findValues("rootfs"))
                .extracting(each -> each.path("usedBytes").asLong())
                .containsExactly(7L);
    }

    @Test
    void layerSizeIsThatOfTheRunningContainer() {
        assertThat(new RuntimeObserver(cri, IpFamily.IPV4).layerBytes()).containsEntry("new", Map.of("main", 7L));
    }

    private static <T> void respond(StreamObserver<T> caller, T response) {
        caller.onNext(response);
        caller.onCompleted();
    }

    private final class Containers extends RuntimeServiceGrpc.RuntimeServiceImplBase {
        @Override
        public void listContainers(ListContainersRequest request, StreamObserver<ListContainersResponse> caller) {
            respond(caller, containers.build());
        }

        @Override
        public void listContainerStats(
                ListContainerStatsRequest request, StreamObserver<ListContainerStatsResponse> caller) {
            respond(caller, stats.build());
        }
    }

    private static final class Images extends ImageServiceGrpc.ImageServiceImplBase {
        @Override
        public void imageFsInfo(ImageFsInfoRequest request, StreamObserver<ImageFsInfoResponse> caller) {
            respond(caller, ImageFsInfoResponse.getDefaultInstance());
        }
    }
}
