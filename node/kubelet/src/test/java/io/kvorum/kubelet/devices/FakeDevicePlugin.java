package io.kvorum.kubelet.devices;

import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.kvorum.kubelet.plugin.PluginServer;
import io.kvorum.kubelet.plugin.PluginSocket;
import io.kvorum.kubelet.plugin.WireMessage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A fake device plugin that offers cameras. */
final class FakeDevicePlugin implements AutoCloseable {
    static final String RESOURCE = "shop.example/camera";

    private final Path directory;
    private final PluginServer server;
    private final List<StreamObserver<WireMessage>> watchers = new ArrayList<>();
    private final CountDownLatch firstEnd = new CountDownLatch(1);
    private final List<String> prepared = new CopyOnWriteArrayList<>();
    private WireMessage devices = WireMessage.EMPTY;

    FakeDevicePlugin(Path directory, Map<String, String> devices) {
        this.directory = directory;
        tell(devices);
        server = new PluginServer(
                directory.resolve("camera.sock"),
                ServerServiceDefinition.builder(DevicePlugin.SERVICE)
                        .addMethod(
                                PluginSocket.stream(DevicePlugin.SERVICE, "ListAndWatch"),
                                ServerCalls.asyncServerStreamingCall((_, watcher) -> watch(watcher)))
                        .addMethod(
                                PluginSocket.method(DevicePlugin.SERVICE, "GetDevicePluginOptions"),
                                ServerCalls.asyncUnaryCall((_, answer) -> {
                                    answer.onNext(WireMessage.EMPTY.with(1, true));
                                    answer.onCompleted();
                                }))
                        .addMethod(
                                PluginSocket.method(DevicePlugin.SERVICE, "PreStartContainer"),
                                ServerCalls.asyncUnaryCall((request, answer) -> {
                                    prepared.addAll(request.texts(1));
                                    answer.onNext(WireMessage.EMPTY);
                                    answer.onCompleted();
                                }))
                        .addMethod(
                                PluginSocket.method(DevicePlugin.SERVICE, "Allocate"),
                                ServerCalls.asyncUnaryCall((request, answer) -> {
                                    answer.onNext(access(
                                            request.message(1).orElseThrow().texts(1)));
                                    answer.onCompleted();
                                }))
                        .build());
    }

    private synchronized void watch(StreamObserver<WireMessage> watcher) {
        ((ServerCallStreamObserver<WireMessage>) watcher).setOnCancelHandler(() -> forget(watcher));
        watchers.add(watcher);
        watcher.onNext(devices);
    }

    private synchronized void forget(StreamObserver<WireMessage> watcher) {
        watchers.remove(watcher);
        firstEnd.countDown();
    }

    /** The devices of the PreStartContainer calls. */
    List<String> prepared() {
        return prepared;
    }

    /** Returns true if the kubelet cancelled one of its calls in time. */
    boolean awaitEndOfCall() throws InterruptedException {
        return firstEnd.await(30, TimeUnit.SECONDS);
    }

    /** @param health by device */
    synchronized void tell(Map<String, String> health) {
        WireMessage list = WireMessage.EMPTY;
        for (Map.Entry<String, String> device : health.entrySet()) {
            list = list.with(1, WireMessage.EMPTY.with(1, device.getKey()).with(2, device.getValue()));
        }
        devices = list;
        watchers.forEach(watcher -> watcher.onNext(devices));
    }

    private static WireMessage access(List<String> ids) {
        WireMessage access = WireMessage.EMPTY
                .with(1, Map.of("CAMERAS", String.join(",", ids), "PATH", "/plugin"))
                .with(2, WireMessage.EMPTY.with(1, "/lens").with(2, "/opt/lens").with(3, true))
                .with(5, WireMessage.EMPTY.with(1, "shop.example/camera=" + ids.getFirst()));
        for (String id : ids) {
            access = access.with(
                    3,
                    WireMessage.EMPTY
                            .with(1, "/dev/" + id)
                            .with(2, "/dev/host-" + id)
                            .with(3, "rw"));
        }
        return WireMessage.EMPTY.with(1, access);
    }

    void register() {
        WireMessage request = WireMessage.EMPTY
                .with(1, "v1beta1")
                .with(2, "camera.sock")
                .with(3, RESOURCE)
                .with(4, WireMessage.EMPTY);
        new PluginSocket(directory.resolve("kubelet.sock"), "agent")
                .call("v1beta1.Registration", "Register", request, Duration.ofSeconds(30));
    }

    @Override
    public void close() {
        server.close();
    }
}
