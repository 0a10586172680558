package io.kvorum.kubelet.csi;

import io.grpc.Status;
import io.kvorum.kubelet.linux.LinuxMounts;
import io.kvorum.kubelet.linux.Mounts;
import io.kvorum.kubelet.plugin.PluginServer;
import io.kvorum.kubelet.plugin.WireMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A minimal CSI driver whose volumes are directories. It checks the order of calls as strictly as CSI allows. */
public final class FakeCsiDriver implements AutoCloseable {
    public static final String NAME = "folders.example.com";
    private static final long MAX_FILES = 100;

    /** Each call with its volume, in order. */
    final List<String> calls = new CopyOnWriteArrayList<>();

    /** By method name. */
    final Map<String, WireMessage> last = new ConcurrentHashMap<>();

    /** The error of the next calls, by method name. */
    final Map<String, Status> rejections = new ConcurrentHashMap<>();

    private final Path data;
    private final Mounts mounts;
    private final Set<Long> abilities;
    private final PluginServer server;

    /**
     * @param data where the volumes are
     * @param abilities by the protocol's numbers; 1 is staging
     */
    public FakeCsiDriver(Path socket, Path data, Mounts mounts, Set<Long> abilities) {
        this.data = data;
        this.mounts = mounts;
        this.abilities = abilities;
        Map<String, UnaryOperator<WireMessage>> methods = new TreeMap<>();
        methods.put("NodeGetInfo", _ -> WireMessage.EMPTY.with(1, "folders-of-this-machine"));
        methods.put("NodeGetCapabilities", _ -> capabilities());
        methods.put("NodeStageVolume", noted("NodeStageVolume", this::stage));
        methods.put("NodeUnstageVolume", noted("NodeUnstageVolume", this::unstage));
        methods.put("NodePublishVolume", noted("NodePublishVolume", this::publish));
        methods.put("NodeUnpublishVolume", noted("NodeUnpublishVolume", this::unpublish));
        methods.put("NodeExpandVolume", noted("NodeExpandVolume", _ -> {}));
        methods.put("NodeGetVolumeStats", answered("NodeGetVolumeStats", this::statistics));
        server = new PluginServer(socket, "csi.v1.Node", methods);
    }

    @FunctionalInterface
    private interface Call {
        void handle(WireMessage request) throws IOException;
    }

    @FunctionalInterface
    private interface Question {
        WireMessage answer(WireMessage request) throws IOException;
    }

    private UnaryOperator<WireMessage> noted(String name, Call call) {
        return answered(name, request -> {
            call.handle(request);
            return WireMessage.EMPTY;
        });
    }

    private UnaryOperator<WireMessage> answered(String name, Question question) {
        return request -> {
            calls.add(name + " " + request.text(1));
            last.put(name, request);
            Status rejection = rejections.get(name);
            if (rejection != null) {
                throw rejection.asRuntimeException();
            }
            try {
                return question.answer(request);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        };
    }

    private WireMessage capabilities() {
        WireMessage all = WireMessage.EMPTY;
        for (long ability : abilities) {
            all = all.with(1, WireMessage.EMPTY.with(1, WireMessage.EMPTY.with(1, ability)));
        }
        return all;
    }

    private void stage(WireMessage request) throws IOException {
        Path staging = Path.of(request.text(3));
        require(Files.isDirectory(staging), "staging folder is missing");
        if (!mounts.isMounted(staging)) {
            mounts.bind(Files.createDirectories(data.resolve(request.text(1))), staging, false);
        }
    }

    private void publish(WireMessage request) throws IOException {
        Path target = Path.of(request.text(4));
        require(Files.isDirectory(target.getParent()), "the target's folder is missing");
        boolean isStaged = !request.text(3).isEmpty();
        require(!isStaged || mounts.isMounted(Path.of(request.text(3))), "volume is not staged");
        if (!mounts.isMounted(target)) {
            Path source = isStaged ? Path.of(request.text(3)) : Files.createDirectories(data.resolve(request.text(1)));
            mounts.bind(source, Files.createDirectories(target), false);
        }
    }

    private void unpublish(WireMessage request) throws IOException {
        Path target = Path.of(request.text(2));
        mounts.unmount(target);
        Files.deleteIfExists(target);
    }

    private void unstage(WireMessage request) {
        mounts.unmount(Path.of(request.text(2)));
    }

    /** Each file counts as one KiB. A file VOLUME.trouble next to a volume contains its abnormal condition. */
    private WireMessage statistics(WireMessage request) throws IOException {
        require(Files.isDirectory(Path.of(request.text(2))), "nobody has the volume there");
        boolean isStaged = abilities.contains(1L);
        require(isStaged == !request.text(3).isEmpty(), "the staging folder is told to who stages");
        long files;
        try (Stream<Path> all = Files.list(data.resolve(request.text(1)))) {
            files = all.count();
        }
        WireMessage answer = WireMessage.EMPTY
                .with(1, usage(1, MAX_FILES << 10, files << 10))
                .with(1, usage(2, MAX_FILES, files));
        Path trouble = data.resolve(request.text(1) + ".trouble");
        return Files.exists(trouble)
                ? answer.with(2, WireMessage.EMPTY.with(1, true).with(2, Files.readString(trouble)))
                : answer;
    }

    private static WireMessage usage(long unit, long total, long used) {
        return WireMessage.EMPTY
                .with(1, total - used)
                .with(2, total)
                .with(3, used)
                .with(4, unit);
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw Status.FAILED_PRECONDITION.withDescription(otherwise).asRuntimeException();
        }
    }

    @Override
    public void close() {
        server.close();
    }

    /** Runs the driver and its registrar. The arguments are the kubelet directory and the data directory. */
    public static void main(String[] arguments) throws Exception {
        Path kubelet = Path.of(arguments[0]);
        Path socket = kubelet.resolve("plugins").resolve(NAME).resolve("csi.sock");
        Mounts mounts = new LinuxMounts();
        try (var _ = new FakeCsiDriver(socket, Path.of(arguments[1]), mounts, Set.of(1L, 2L, 4L));
                Registrar registrar = new Registrar(
                        kubelet.resolve("plugins_registry").resolve(NAME + "-reg.sock"),
                        "CSIPlugin",
                        NAME,
                        socket,
                        "1.0.0")) {
            System.out.println(Arrays.toString(arguments) + ": " + registrar.told.take());
            Thread.currentThread().join();
        }
    }
}
