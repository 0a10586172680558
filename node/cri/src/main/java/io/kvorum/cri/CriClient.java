package io.kvorum.cri;

import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import io.grpc.stub.MetadataUtils;
import io.kvorum.cri.events.Envelope;
import io.kvorum.cri.events.EventsGrpc;
import io.kvorum.cri.events.SubscribeRequest;
import io.kvorum.cri.events.TaskEvent;
import io.kvorum.cri.runtime.*;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Blocking CRI client over a Unix socket, with a deadline for each call. Every failure is a {@link CriException}. Thread-safe. */
public final class CriClient implements AutoCloseable {
    private static final Duration QUICK = Duration.ofSeconds(10);
    /** The deadline of slow calls. Creating or removing a sandbox runs CNI plugins, which can be slow on a busy host. */
    private static final Duration SLOW = Duration.ofMinutes(4);

    private final Runnable closing;
    private final RuntimeServiceGrpc.RuntimeServiceBlockingStub runtime;
    private final ImageServiceGrpc.ImageServiceBlockingStub images;
    private final EventsGrpc.EventsBlockingStub events;
    private final ImageRecords records;
    private final ImageViews views;
    private final CallListener listener;

    public CriClient(Path socket) {
        this(socket, CallListener.NONE);
    }

    public CriClient(Path socket, CallListener listener) {
        this(new RuntimeChannel(socket), listener);
    }

    /** Uses a separate socket for the image service. */
    public CriClient(Path socket, Path imageSocket, CallListener listener) {
        this(new RuntimeChannel(socket), new RuntimeChannel(imageSocket), listener);
    }

    private CriClient(RuntimeChannel socket, RuntimeChannel imageSocket, CallListener listener) {
        this(
                socket,
                imageSocket,
                () -> {
                    socket.close();
                    imageSocket.close();
                },
                listener);
    }

    private CriClient(RuntimeChannel socket, CallListener listener) {
        this(socket, socket, socket::close, listener);
    }

    /** Uses an existing channel, which {@code closing} closes. */
    public CriClient(Channel channel, Runnable closing) {
        this(channel, channel, closing, CallListener.NONE);
    }

    private CriClient(Channel channel, Channel imageChannel, Runnable closing, CallListener listener) {
        this.closing = closing;
        this.listener = listener;
        runtime = RuntimeServiceGrpc.newBlockingStub(channel);
        images = ImageServiceGrpc.newBlockingStub(imageChannel);
        records = new ImageRecords(channel);
        views = new ImageViews(channel);
        events = EventsGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(namespaceHeader()));
    }

    static Metadata namespaceHeader() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("containerd-namespace", Metadata.ASCII_STRING_MARSHALLER), "k8s.io");
        return headers;
    }

    /** containerd's image records, which have more detail than CRI. */
    public ImageRecords records() {
        return records;
    }

    public ImageViews views() {
        return views;
    }

    public VersionResponse version() {
        return call(
                "Version",
                () -> quick(runtime).version(VersionRequest.newBuilder().build()));
    }

    /** Returns true if the runtime also has containerd's own API, which imports, views and events need. */
    public boolean isContainerd() {
        return version().getRuntimeName().equals("containerd");
    }

    /** With {@code verbose}, includes the runtime's debug information. */
    public StatusResponse statusOf(boolean verbose) {
        return call(
                "Status",
                () -> quick(runtime)
                        .status(StatusRequest.newBuilder().setVerbose(verbose).build()));
    }

    /** Returns the ID of the new sandbox. */
    public String runPodSandbox(PodSandboxConfig config, String runtimeHandler) {
        return call(
                "RunPodSandbox",
                () -> slow(runtime)
                        .runPodSandbox(RunPodSandboxRequest.newBuilder()
                                .setConfig(config)
                                .setRuntimeHandler(runtimeHandler)
                                .build())
                        .getPodSandboxId());
    }

    public void stopPodSandbox(String id) {
        call(
                "StopPodSandbox",
                () -> slow(runtime)
                        .stopPodSandbox(StopPodSandboxRequest.newBuilder()
                                .setPodSandboxId(id)
                                .build()));
    }

    public void removePodSandbox(String id) {
        call(
                "RemovePodSandbox",
                () -> slow(runtime)
                        .removePodSandbox(RemovePodSandboxRequest.newBuilder()
                                .setPodSandboxId(id)
                                .build()));
    }

    /** Returns empty if the sandbox does not exist. */
    public Optional<PodSandboxStatus> podSandboxStatus(String id) {
        return podSandboxStatus(id, false).map(PodSandboxStatusResponse::getStatus);
    }

    /**
     * Returns the sandbox's status; empty if the sandbox does not exist. With {@code verbose}, includes the runtime's debug information.
     */
    public Optional<PodSandboxStatusResponse> podSandboxStatus(String id, boolean verbose) {
        return unlessMissing(() -> call(
                "PodSandboxStatus",
                () -> quick(runtime)
                        .podSandboxStatus(PodSandboxStatusRequest.newBuilder()
                                .setPodSandboxId(id)
                                .setVerbose(verbose)
                                .build())));
    }

    /** Lists the sandboxes that have all these labels. An empty map matches every sandbox. */
    public List<PodSandbox> listPodSandboxes(Map<String, String> labels) {
        return listPodSandboxes(
                PodSandboxFilter.newBuilder().putAllLabelSelector(labels).build());
    }

    public List<PodSandbox> listPodSandboxes(PodSandboxFilter filter) {
        return call(
                "ListPodSandbox",
                () -> quick(runtime)
                        .listPodSandbox(ListPodSandboxRequest.newBuilder()
                                .setFilter(filter)
                                .build())
                        .getItemsList());
    }

    /** Returns the ID of the new container. */
    public String createContainer(String sandboxId, ContainerConfig config, PodSandboxConfig sandbox) {
        return call(
                "CreateContainer",
                () -> slow(runtime)
                        .createContainer(CreateContainerRequest.newBuilder()
                                .setPodSandboxId(sandboxId)
                                .setConfig(config)
                                .setSandboxConfig(sandbox)
                                .build())
                        .getContainerId());
    }

    public void startContainer(String id) {
        call(
                "StartContainer",
                () -> slow(runtime)
                        .startContainer(StartContainerRequest.newBuilder()
                                .setContainerId(id)
                                .build()));
    }

    /** Sends the stop signal and kills after {@code grace}. Returns when the container has exited. */
    public void stopContainer(String id, Duration grace) {
        StopContainerRequest request = StopContainerRequest.newBuilder()
                .setContainerId(id)
                .setTimeout(grace.plusMillis(999).toSeconds())
                .build();
        call("StopContainer", () -> within(runtime, grace.plus(SLOW)).stopContainer(request));
    }

    public void removeContainer(String id) {
        call(
                "RemoveContainer",
                () -> slow(runtime)
                        .removeContainer(RemoveContainerRequest.newBuilder()
                                .setContainerId(id)
                                .build()));
    }

    /** Lists the containers that have all these labels. An empty map matches every container. */
    public List<Container> listContainers(Map<String, String> labels) {
        return listContainers(
                ContainerFilter.newBuilder().putAllLabelSelector(labels).build());
    }

    public List<Container> listContainers(ContainerFilter filter) {
        return call(
                "ListContainers",
                () -> quick(runtime)
                        .listContainers(ListContainersRequest.newBuilder()
                                .setFilter(filter)
                                .build())
                        .getContainersList());
    }

    /** Returns empty if the container does not exist. */
    public Optional<ContainerStatus> containerStatus(String id) {
        return containerStatus(id, false).map(ContainerStatusResponse::getStatus);
    }

    /**
     * Returns the container's status; empty if the container does not exist. With {@code verbose}, includes the runtime's debug
     * information.
     */
    public Optional<ContainerStatusResponse> containerStatus(String id, boolean verbose) {
        return unlessMissing(() -> call(
                "ContainerStatus",
                () -> quick(runtime)
                        .containerStatus(ContainerStatusRequest.newBuilder()
                                .setContainerId(id)
                                .setVerbose(verbose)
                                .build())));
    }

    public void updateContainerResources(String id, LinuxContainerResources resources) {
        call(
                "UpdateContainerResources",
                () -> quick(runtime)
                        .updateContainerResources(UpdateContainerResourcesRequest.newBuilder()
                                .setContainerId(id)
                                .setLinux(resources)
                                .build()));
    }

    public void reopenContainerLog(String id) {
        call(
                "ReopenContainerLog",
                () -> quick(runtime)
                        .reopenContainerLog(ReopenContainerLogRequest.newBuilder()
                                .setContainerId(id)
                                .build()));
    }

    /** Runs a command and waits for it. Fails with {@code TIMEOUT} if it does not exit in time. */
    public ExecSyncResponse execSync(String id, List<String> command, Duration timeout) {
        ExecSyncRequest request = ExecSyncRequest.newBuilder()
                .setContainerId(id)
                .addAllCmd(command)
                .setTimeout(Math.max(1, timeout.toSeconds()))
                .build();
        return call("ExecSync", () -> within(runtime, timeout.plus(QUICK)).execSync(request));
    }

    /** Returns a loopback URL that serves only this exec request. */
    public String exec(ExecRequest request) {
        return call("Exec", () -> quick(runtime).exec(request).getUrl());
    }

    /** Returns a loopback URL that serves only this attach request. */
    public String attach(AttachRequest request) {
        return call("Attach", () -> quick(runtime).attach(request).getUrl());
    }

    /** Returns a loopback URL that serves only this port-forward request. */
    public String portForward(String sandboxId, List<Integer> ports) {
        return call(
                "PortForward",
                () -> quick(runtime)
                        .portForward(PortForwardRequest.newBuilder()
                                .setPodSandboxId(sandboxId)
                                .addAllPort(ports)
                                .build())
                        .getUrl());
    }

    /** Returns the resource usage of every container. Exited containers are included, so a name can occur several times in a pod. */
    public List<ContainerStats> containerStats() {
        return containerStats(ContainerStatsFilter.getDefaultInstance());
    }

    public List<ContainerStats> containerStats(ContainerStatsFilter filter) {
        return call(
                "ListContainerStats",
                () -> quick(runtime)
                        .listContainerStats(ListContainerStatsRequest.newBuilder()
                                .setFilter(filter)
                                .build())
                        .getStatsList());
    }

    public List<PodSandboxStats> listPodSandboxStats(PodSandboxStatsFilter filter) {
        return call(
                "ListPodSandboxStats",
                () -> quick(runtime)
                        .listPodSandboxStats(ListPodSandboxStatsRequest.newBuilder()
                                .setFilter(filter)
                                .build())
                        .getStatsList());
    }

    public List<Image> listImages() {
        return listImages("");
    }

    /** Lists the image with this reference, or all images if the reference is empty. */
    public List<Image> listImages(String reference) {
        ImageFilter filter = ImageFilter.newBuilder().setImage(spec(reference)).build();
        return call(
                "ListImages",
                () -> quick(images)
                        .listImages(
                                ListImagesRequest.newBuilder().setFilter(filter).build())
                        .getImagesList());
    }

    /** Returns empty if the image is not on this node. */
    public Optional<Image> imageStatus(String reference) {
        return imageStatus(reference, false).map(ImageStatusResponse::getImage);
    }

    /**
     * Returns the image's status; empty if the image is not on this node. With {@code verbose}, includes the runtime's debug
     * information.
     */
    public Optional<ImageStatusResponse> imageStatus(String reference, boolean verbose) {
        ImageStatusResponse response = call(
                "ImageStatus",
                () -> quick(images)
                        .imageStatus(ImageStatusRequest.newBuilder()
                                .setImage(spec(reference))
                                .setVerbose(verbose)
                                .build()));
        return response.hasImage() ? Optional.of(response) : Optional.empty();
    }

    /** Pulls an image and returns the reference to use for it. */
    public String pullImage(String reference, Optional<AuthConfig> credentials, Duration timeout) {
        PullImageRequest.Builder request = PullImageRequest.newBuilder().setImage(spec(reference));
        credentials.ifPresent(request::setAuth);
        return pullImage(request.build(), timeout);
    }

    public String pullImage(PullImageRequest request, Duration timeout) {
        return call(
                "PullImage", () -> within(images, timeout).pullImage(request).getImageRef());
    }

    public void removeImage(String reference) {
        call(
                "RemoveImage",
                () -> slow(images)
                        .removeImage(RemoveImageRequest.newBuilder()
                                .setImage(spec(reference))
                                .build()));
    }

    public List<FilesystemUsage> imageFilesystems() {
        return imageFsInfo().getImageFilesystemsList();
    }

    public ImageFsInfoResponse imageFsInfo() {
        return call(
                "ImageFsInfo",
                () -> quick(images).imageFsInfo(ImageFsInfoRequest.newBuilder().build()));
    }

    /** Blocks and delivers every task event until the stream fails with a {@link CriException}. */
    public void followTasks(Consumer<TaskNotice> listener) {
        if (!isContainerd()) {
            ExitPolling.follow(this, listener);
            return;
        }
        SubscribeRequest request =
                SubscribeRequest.newBuilder().addFilters("topic~=\"^/tasks/\"").build();
        call("Subscribe", () -> {
            Iterator<Envelope> stream = events.subscribe(request);
            while (stream.hasNext()) {
                Envelope envelope = stream.next();
                if (envelope.getNamespace().equals("k8s.io")) {
                    TaskEvent event = eventOf(envelope);
                    listener.accept(new TaskNotice(envelope.getTopic(), event.getContainerId(), event.getProcessId()));
                }
            }
            throw io.grpc.Status.UNAVAILABLE
                    .withDescription("the event stream ended")
                    .asRuntimeException();
        });
    }

    private static TaskEvent eventOf(Envelope envelope) {
        try {
            return TaskEvent.parseFrom(envelope.getEvent().getValue());
        } catch (com.google.protobuf.InvalidProtocolBufferException malformed) {
            return TaskEvent.getDefaultInstance();
        }
    }

    private static ImageSpec spec(String reference) {
        return ImageSpec.newBuilder().setImage(reference).build();
    }

    private static <S extends AbstractStub<S>> S quick(S stub) {
        return within(stub, QUICK);
    }

    private static <S extends AbstractStub<S>> S slow(S stub) {
        return within(stub, SLOW);
    }

    private static <S extends AbstractStub<S>> S within(S stub, Duration time) {
        return stub.withDeadlineAfter(time.toMillis(), TimeUnit.MILLISECONDS);
    }

    private <T> T call(String name, Supplier<T> act) {
        long startNanos = System.nanoTime();
        try {
            T answer = act.get();
            listener.called(name, Duration.ofNanos(System.nanoTime() - startNanos), false);
            return answer;
        } catch (StatusRuntimeException failure) {
            listener.called(name, Duration.ofNanos(System.nanoTime() - startNanos), true);
            throw new CriException(name, failure);
        }
    }

    private static <T> Optional<T> unlessMissing(Supplier<T> act) {
        try {
            return Optional.of(act.get());
        } catch (CriException failure) {
            if (failure.kind() == CriException.Kind.NOT_FOUND) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    /** Cancels all calls in progress. */
    @Override
    public void close() {
        closing.run();
    }
}
