package io.kvorum.kubelet.devices;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.grpc.Status;
import io.kvorum.cri.runtime.ContainerState;
import io.kvorum.files.AtomicFile;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.devices.DeviceAllocations.Holder;
import io.kvorum.kubelet.plugin.OnDemandSocket;
import io.kvorum.kubelet.plugin.PluginFailed;
import io.kvorum.kubelet.plugin.PluginServer;
import io.kvorum.kubelet.plugin.WireMessage;
import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The device manager: serves the socket on which device plugins register, and allocates their devices to containers in {@link #give}.
 * Thread-safe from {@link #start} to {@link #close}.
 */
public final class DeviceManager implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DeviceManager.class);
    private static final String VERSION = "v1beta1";
    private static final String REASON = "CreateContainerConfigError";

    /** One registration of a plugin, with its devices. */
    private static final class Offer {
        private final String resource;
        private final BackgroundTask task;
        private volatile DevicePlugin plugin;
        private volatile SortedMap<String, Boolean> isHealthy;

        Offer(String resource, DevicePlugin plugin, SortedMap<String, Boolean> isHealthy) {
            this.plugin = plugin;
            this.isHealthy = isHealthy;
            this.resource = resource;
            this.task = BackgroundTask.named("device-plugin")
                    .subject(resource)
                    .untilSuccess()
                    .build(this::follow);
        }

        /** Follows the plugin's devices until it disconnects. It registers again when it returns. */
        private void follow() throws InterruptedException {
            try {
                plugin = plugin.asked();
                task.progressed();
                task.idle(() -> {
                    plugin.follow(this::update);
                    return true;
                });
            } catch (PluginFailed ended) {
                if (Thread.interrupted()) {
                    throw new InterruptedException();
                }
                LOG.atInfo()
                        .addKeyValue("resource", resource)
                        .addKeyValue("reason", ended.getMessage())
                        .log("device plugin disconnected");
            } finally {
                isHealthy = unusable();
            }
        }

        private void update(SortedMap<String, Boolean> devices) {
            isHealthy = devices;
            LOG.atInfo()
                    .addKeyValue("resource", resource)
                    .addKeyValue("devices", devices.size())
                    .addKeyValue("healthy", healthy().size())
                    .log("device plugin reported its devices");
        }

        SortedSet<String> healthy() {
            return isHealthy.entrySet().stream()
                    .filter(Map.Entry::getValue)
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toCollection(TreeSet::new));
        }

        SortedMap<String, Boolean> unusable() {
            SortedMap<String, Boolean> devices = new TreeMap<>(isHealthy);
            devices.replaceAll((_, _) -> false);
            return devices;
        }
    }

    private final Path directory;
    private final Supplier<List<io.kvorum.cri.runtime.Container>> containers;
    private final Map<String, Offer> offers = new ConcurrentHashMap<>();
    /**
     * The known resource names. Includes resources from before a kubelet restart, so that their pods wait for the plugin instead of
     * running without devices.
     */
    private final Set<String> resources = new ConcurrentSkipListSet<>();

    private final DeviceAllocations holdings = new DeviceAllocations();
    private @Nullable OnDemandSocket listener;
    private @Nullable PluginServer registration;

    /** @param containers all containers in the runtime */
    public DeviceManager(Path directory, Supplier<List<io.kvorum.cri.runtime.Container>> containers) {
        this.directory = directory;
        this.containers = containers;
    }

    /** Listens for plugins. Running plugins register again when they see that the socket was recreated. */
    public synchronized void start() {
        try {
            Files.createDirectories(directory);
            if (Files.exists(resourcesFile())) {
                // A damaged line is dropped; its plugin registers again.
                Files.readAllLines(resourcesFile(), StandardCharsets.ISO_8859_1).stream()
                        .filter(line -> line.matches("[\\w.-]+/[\\w.-]+"))
                        .forEach(resources::add);
            }
            removeSockets();
            listener = new OnDemandSocket(directory.resolve("kubelet.sock"), this::registration);
        } catch (IOException | UncheckedIOException failure) {
            LOG.atError().setCause(failure).log("device plugins cannot register until the kubelet restarts");
        }
    }

    private Path resourcesFile() {
        return directory.resolve("resources");
    }

    private void removeSockets() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                if (Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                        .isOther()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }

    private synchronized Path registration() {
        Path socket = directory.resolve(".registration.sock");
        if (registration == null) {
            registration = new PluginServer(socket, VERSION + ".Registration", Map.of("Register", this::register));
        }
        return socket;
    }

    private WireMessage register(WireMessage request) {
        String resource = request.text(3);
        if (!request.text(1).equals(VERSION)) {
            throw rejected(
                    "version %s of the device plugin API is not supported; use %s".formatted(request.text(1), VERSION));
        }
        if (!resource.matches("[^/]+/[^/]+") || resource.contains("kubernetes.io/")) {
            throw rejected("the resource name \"%s\" must have the form vendor.example/device".formatted(resource));
        }
        remember(resource);
        Path socket = directory.resolve(request.text(2));
        listenTo(resource, DevicePlugin.of(resource, socket, request.message(4).orElse(WireMessage.EMPTY)));
        return WireMessage.EMPTY;
    }

    /** Replaces the watch on the resource's previous plugin, which may be the same process. */
    private synchronized void listenTo(String resource, DevicePlugin plugin) {
        Offer before = offers.get(resource);
        var offer = new Offer(resource, plugin, before == null ? Collections.emptySortedMap() : before.unusable());
        offers.put(resource, offer);
        if (before != null) {
            before.task.cancel();
        }
        offer.task.start();
    }

    private static RuntimeException rejected(String why) {
        LOG.atWarn().addKeyValue("why", why).log("rejected a device plugin");
        return Status.INVALID_ARGUMENT.withDescription(why).asRuntimeException();
    }

    private synchronized void remember(String resource) {
        if (!resources.contains(resource)) {
            SortedSet<String> all = new TreeSet<>(resources);
            all.add(resource);
            AtomicFile.write(resourcesFile(), String.join("\n", all) + "\n", "rw-r--r--");
            resources.add(resource);
        }
    }

    /** Returns the device counts by resource. A resource whose plugin has disconnected has no healthy devices. */
    public SortedMap<String, DeviceCount> counts() {
        SortedMap<String, DeviceCount> counts = new TreeMap<>();
        for (String resource : resources) {
            Offer offer = offers.get(resource);
            counts.put(
                    resource,
                    offer == null
                            ? new DeviceCount(0, 0)
                            : new DeviceCount(
                                    offer.isHealthy.size(), offer.healthy().size()));
        }
        return counts;
    }

    /**
     * Allocates the devices that a container requests, until {@link #release}. A restarted container keeps its devices.
     *
     * @throws SetupFailed if they are not available
     */
    public AllocatedDevices give(Pod pod, Container container) {
        String podUid = pod.getMetadata().getUid();
        SortedMap<String, List<String>> ids = new TreeMap<>();
        List<WireMessage> access = new ArrayList<>();
        SortedMap<String, Integer> wanted = wanted(container);
        if (!wanted.isEmpty()) {
            holdings.recall(this::noted);
            holdings.release(podUid, endedBefore(pod, container));
        }
        wanted.forEach((resource, count) -> {
            Offer offer = offers.get(resource);
            if (offer == null) {
                throw new SetupFailed(
                        REASON, "waiting for the device plugin of %s to register on this node".formatted(resource));
            }
            try {
                List<String> given = take(new Holder(podUid, container.getName(), resource), count, offer);
                access.add(offer.plugin.allocate(given));
                offer.plugin.prepare(given);
                ids.put(resource, given);
            } catch (PluginFailed failure) {
                throw new SetupFailed(REASON, String.valueOf(failure.getMessage()));
            }
        });
        return new AllocatedDevices(podUid, container.getName(), ids, access);
    }

    private SortedMap<String, Integer> wanted(Container container) {
        SortedMap<String, Integer> wanted = new TreeMap<>();
        if (container.getResources() != null && container.getResources().getLimits() != null) {
            Map<String, Quantity> limits = container.getResources().getLimits();
            limits.forEach((resource, quantity) -> {
                int count = quantity.getNumericalAmount().intValue();
                if (count > 0 && resources.contains(resource)) {
                    wanted.put(resource, count);
                }
            });
        }
        return wanted;
    }

    private List<String> take(Holder holder, int count, Offer offer) {
        Set<String> healthy = offer.healthy();
        List<String> kept = holdings.kept(holder, healthy, count);
        List<String> preferred = kept.size() == count
                ? List.of()
                : offer.plugin.preferred(holdings.free(holder.resource(), healthy), kept, count);
        return holdings.take(holder, count, healthy, preferred)
                .orElseThrow(() -> new SetupFailed(
                        REASON,
                        "requested %d of %s, but only %d of the %d healthy devices on this node are free"
                                .formatted(
                                        count,
                                        holder.resource(),
                                        holdings.free(holder.resource(), healthy)
                                                .size(),
                                        healthy.size())));
    }

    /**
     * Matches the containers that never run at the same time as {@code next}. The scheduler counts a device only once for such
     * containers.
     */
    private static Predicate<String> endedBefore(Pod pod, Container next) {
        Set<String> initial = pod.getSpec().getInitContainers().stream()
                .filter(each -> !"Always".equals(each.getRestartPolicy()))
                .map(Container::getName)
                .collect(Collectors.toSet());
        Set<String> lasting =
                pod.getSpec().getContainers().stream().map(Container::getName).collect(Collectors.toSet());
        boolean isInitial = initial.contains(next.getName());
        return name ->
                !name.equals(next.getName()) && (initial.contains(name) || (isInitial && lasting.contains(name)));
    }

    /** The allocations of containers that were started before the kubelet restarted. */
    private Map<Holder, List<String>> noted() {
        Map<Holder, List<String>> noted = new TreeMap<>();
        containers.get().stream()
                .filter(each -> each.getState() != ContainerState.CONTAINER_EXITED)
                .forEach(each -> noted.putAll(AllocatedDevices.noted(each.getAnnotationsMap())));
        return noted;
    }

    /** Releases the devices of a pod that has terminated. */
    public void release(String podUid) {
        holdings.release(podUid);
    }

    @Override
    public synchronized void close() {
        offers.values().forEach(offer -> offer.task.cancel());
        if (listener != null) {
            listener.close();
        }
        if (registration != null) {
            registration.close();
        }
    }
}
