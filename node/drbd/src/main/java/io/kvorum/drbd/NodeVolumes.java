package io.kvorum.drbd;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.files.DataMount;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.process.CommandFailed;
import io.kvorum.replication.Copy;
import io.kvorum.replication.NodeStorage;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.ReplicationJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a worker for each copy on this node, and reports the node's free space. It starts nothing until the controller annotates the Node, or a
 * copy exists. Closing leaves the devices running. Thread-safe.
 */
public final class NodeVolumes implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeVolumes.class);
    private static final Duration LIST_INTERVAL = Duration.ofSeconds(30);
    private static final Duration DEVICE_INTERVAL = Duration.ofMillis(500);
    private static final Duration UNUSED_INTERVAL = Duration.ofDays(1);

    private final DrbdHost host;
    private final ObjectApi api;
    private final Map<CopyDirectory, CopyWorker> workers = new ConcurrentHashMap<>();
    private final AtomicBoolean isStarted = new AtomicBoolean();
    private final BackgroundTask listing;
    private final BackgroundTask monitor;
    private final BackgroundTask reporting;
    private volatile @Nullable String checksum;
    /** Why this node cannot store copies; null until that is checked. */
    private volatile @Nullable String problem;

    private Map<Integer, DeviceStatus> devices = Map.of();
    private long createdCopies;

    /** @param api authenticates as the node */
    public NodeVolumes(DrbdHost host, ObjectApi api) {
        this.host = host;
        this.api = api;
        this.listing = task("volume-list").build(this::list);
        this.reporting = task("volume-space").build(this::report);
        this.monitor = task("volume-devices")
                .every(() -> workers.isEmpty() ? UNUSED_INTERVAL : DEVICE_INTERVAL)
                .build(this::watchDevices);
    }

    private BackgroundTask.Builder task(String name) {
        return BackgroundTask.named(name)
                .every(() -> checksum == null && workers.isEmpty() ? UNUSED_INTERVAL : LIST_INTERVAL)
                .expecting(
                        IOException.class,
                        UncheckedIOException.class,
                        EnvironmentFailed.class,
                        KubernetesClientException.class);
    }

    public void startIfUsed() {
        if (Files.exists(host.directory(), LinkOption.NOFOLLOW_LINKS)) {
            start();
        }
    }

    /** Receives this node's Node. Does not block. */
    public void nodeChanged(Node node) {
        String next = VolumeAnnotations.of(node, NodeStorage.CHECKSUM).orElse(null);
        if (!Objects.equals(next, checksum)) {
            boolean wasUnused = checksum == null;
            checksum = next;
            if (wasUnused) {
                reporting.wake();
            }
            start();
            listing.wake();
        }
    }

    private void start() {
        if (isStarted.compareAndSet(false, true)) {
            List.of(listing, reporting, monitor).forEach(BackgroundTask::start);
        }
    }

    private void list() throws IOException {
        Optional<String> unmounted = DataMount.OF_HOST.check(host.directory());
        if (unmounted.isPresent() || !"".equals(problem)) {
            problem = unmounted.isPresent() ? unmounted.get() : DrbdModule.prepare(host.directory());
            reporting.wake();
        }
        if (!"".equals(problem)) {
            return;
        }
        workers.values().removeIf(CopyWorker::isClosed);
        CopyDirectory.in(host.directory()).forEach(this::startWorker);
        Map<CopyDirectory, ReplicatedVolume> listed = new HashMap<>();
        for (ReplicatedVolume volume : host.arbiter().list().volumes()) {
            volume.record()
                    .allCopies()
                    .filter(copy -> copy.isOn(host.node()) && copy.state() != Copy.State.DELETED)
                    .forEach(copy -> listed.put(new CopyDirectory(host.directory(), volume.name(), copy.id()), volume));
        }
        long created = listed.entrySet().stream()
                .filter(entry -> entry.getValue()
                        .record()
                        .copy(entry.getKey().id())
                        .filter(copy -> copy.state() == Copy.State.NEW)
                        .isEmpty())
                .count();
        if (created != createdCopies) {
            createdCopies = created;
            reporting.wake();
        }
        listed.keySet().forEach(this::startWorker);
        workers.forEach((directory, worker) -> worker.compareWith(Optional.ofNullable(listed.get(directory))));
    }

    private void startWorker(CopyDirectory directory) {
        if (!workers.containsKey(directory) && !listing.isClosed()) {
            var worker = new CopyWorker(host, directory);
            workers.put(directory, worker);
            worker.start();
            monitor.wake();
        }
    }

    private void watchDevices() throws IOException {
        Map<Integer, DeviceStatus> before = devices;
        Map<Integer, DeviceStatus> now = DeviceStatus.read();
        devices = now;
        workers.values()
                .forEach(worker ->
                        worker.wakeIf(minor -> !essence(before.get(minor)).equals(essence(now.get(minor)))));
    }

    /** Omits the out-of-sync bytes, which change with every write of a disconnected owner. */
    private static List<Object> essence(@Nullable DeviceStatus status) {
        return status == null ? List.of() : List.of(status.state(), status.percent());
    }

    private void report() throws IOException {
        String reason = problem;
        if (reason == null) {
            return;
        }
        SortedMap<String, Long> free = new TreeMap<>();
        SortedMap<String, Long> kept = new TreeMap<>();
        if (reason.isEmpty()) {
            long headroom = BackingFiles.headroomBytes(host.directory());
            free.put("", Math.max(0, headroom));
            try {
                kept.put("", host.kept().keptBytes("") + Math.min(0, headroom));
                for (Map.Entry<String, Long> group : LogicalVolumes.freeBytes().entrySet()) {
                    free.put(group.getKey(), group.getValue());
                    kept.put(group.getKey(), host.kept().keptBytes(group.getKey()));
                }
            } catch (CommandFailed e) {
                LOG.atDebug().setCause(e).log("failed to list the LVM volume groups, so only files are offered");
            }
            kept.values().removeIf(bytes -> bytes <= 0);
            // Six significant bits, so that logs and images do not cause a write in every run.
            List.of(free, kept)
                    .forEach(sizes ->
                            sizes.replaceAll((_, bytes) -> bytes & -Math.max(1, Long.highestOneBit(bytes) >> 5)));
        }
        List<String> orphans = workers.entrySet().stream()
                .filter(entry -> entry.getValue().isOrphan()
                        && Files.exists(entry.getKey().path()))
                .map(entry -> entry.getKey().path().toString())
                .sorted()
                .toList();
        String text = ReplicationJson.write(new NodeStorage(
                reason,
                free,
                kept,
                orphans,
                workers.isEmpty()
                        ? null
                        : InstalledKernels.OF_HOST
                                .newestWithoutDrbd(System.getProperty("os.version"))
                                .orElse(null),
                workers.isEmpty() ? null : DrbdModule.untestedVersion().orElse(null)));
        if (!host.nodes()
                .apply(host.node())
                .flatMap(node -> VolumeAnnotations.of(node, NodeStorage.ANNOTATION))
                .equals(Optional.of(text))) {
            api.mergePatch(
                    Node.class,
                    ObjectKey.ofCluster(host.node()),
                    ReplicationJson.write(
                            Map.of("metadata", Map.of("annotations", Map.of(NodeStorage.ANNOTATION, text)))));
        }
    }

    /** Stops the devices, after the pods have stopped for the host's shutdown. */
    public void shutDown() {
        close();
        workers.values().forEach(CopyWorker::shutDown);
    }

    @Override
    public void close() {
        List.of(listing, reporting, monitor).forEach(BackgroundTask::close);
        workers.values().forEach(CopyWorker::cancel);
        workers.values().forEach(CopyWorker::close);
    }
}
