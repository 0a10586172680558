package io.kvorum.kubelet.csi;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.kubelet.linux.DirectoryChanges;
import io.kvorum.kubelet.plugin.PluginFailed;
import io.kvorum.kubelet.plugin.PluginHandler;
import io.kvorum.kubelet.plugin.PluginRejected;
import io.kvorum.kubelet.plugin.PluginSocket;
import io.kvorum.kubelet.plugin.WireMessage;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Backoff;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the plugins that have a socket in {@code plugins_registry}, and deregisters them when it disappears. A recreated socket is
 * registered again. Its thread runs from {@link #start} to {@link #close}; closing deregisters nothing.
 */
public final class PluginRegistry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PluginRegistry.class);
    private static final String REGISTRATION = "pluginregistration.Registration";
    private static final Duration SCAN_INTERVAL = Duration.ofSeconds(1);
    private static final Duration DEADLINE = Duration.ofSeconds(5);
    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private static final int DEEPEST = 3;

    /** Identifies a driver by handler and name, because drivers of different types may have the same name. */
    private record Driver(PluginHandler handler, String name) {
        void remove() {
            handler.remove(name);
            LOG.atInfo().addKeyValue("driver", name).log("driver deregistered");
        }
    }

    /**
     * The registration state of a socket.
     *
     * @param file distinguishes this socket from a later socket of the same name
     * @param driver the driver that was registered through this socket
     * @param settled true if the socket needs no further work
     */
    private record Plugin(String file, Optional<Driver> driver, boolean settled, int failures, Instant retryAt) {
        static Plugin found(String file, Optional<Driver> driver) {
            return new Plugin(file, driver, false, 0, Instant.EPOCH);
        }
    }

    private final Path directory;
    private final List<PluginHandler> handlers;
    private final Supplier<String> nodeUid;
    private final InstantSource clock;
    private final Map<Path, Plugin> plugins = new TreeMap<>();
    private final BackgroundTask task = BackgroundTask.named("plugin-registry")
            .every(SCAN_INTERVAL)
            .uninterruptible()
            .build(this::check);
    private final DirectoryChanges changes = new DirectoryChanges(System::nanoTime);
    private final SortedMap<Path, String> sockets = new TreeMap<>();
    private String toldNode = "";

    /** @param nodeUid the UID of the most recently registered Node; empty before registration */
    public PluginRegistry(Path directory, List<PluginHandler> handlers, Supplier<String> nodeUid, InstantSource clock) {
        this.directory = directory;
        this.nodeUid = nodeUid;
        this.handlers = List.copyOf(handlers);
        this.clock = clock;
    }

    public void start() {
        task.start();
    }

    private void check() {
        changes.scanIfDue(this::findSockets);
        reconcile();
    }

    /** Reconciles the registered drivers with the existing sockets. */
    void look() {
        findSockets();
        reconcile();
    }

    private void reconcile() {
        String node = nodeUid.get();
        if (!toldNode.isEmpty() && !toldNode.equals(node)) {
            // The published driver information was deleted with the Node.
            plugins.replaceAll((_, plugin) -> Plugin.found(plugin.file(), plugin.driver()));
        }
        toldNode = node;
        Map.copyOf(plugins).forEach((path, plugin) -> {
            if (!sockets.containsKey(path)) {
                drop(path, plugin);
            }
        });
        sockets.forEach((path, file) -> {
            Plugin plugin = plugins.get(path);
            if (plugin == null || !plugin.file().equals(file)) {
                plugin = Plugin.found(file, plugin == null ? Optional.empty() : plugin.driver());
            }
            boolean due = !plugin.settled() && !plugin.retryAt().isAfter(clock.instant());
            plugins.put(path, due ? takeUp(path, plugin) : plugin);
        });
    }

    /** Returns false if an I/O error left the result incomplete. */
    private boolean findSockets() {
        sockets.clear();
        changes.watch(directory);
        try (Stream<Path> files = Files.walk(directory, DEEPEST)) {
            files.forEach(file -> {
                if (Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS)) {
                    changes.watch(file);
                } else if (!file.getFileName().toString().startsWith(".")) {
                    fileOf(file).ifPresent(id -> sockets.put(file, id));
                }
            });
            return true;
        } catch (IOException | UncheckedIOException unreadable) {
            LOG.atDebug().addKeyValue("why", unreadable.toString()).log("failed to list the plugin sockets");
            return false;
        }
    }

    /** Empty if the path is not a socket. */
    private static Optional<String> fileOf(Path path) {
        try {
            Map<String, Object> facts = Files.readAttributes(path, "unix:isOther,ino,ctime", LinkOption.NOFOLLOW_LINKS);
            return Boolean.TRUE.equals(facts.get("isOther"))
                    ? Optional.of(facts.get("ino") + " of " + facts.get("ctime"))
                    : Optional.empty();
        } catch (NoSuchFileException gone) {
            return Optional.empty();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private Plugin takeUp(Path path, Plugin plugin) {
        PluginSocket socket = new PluginSocket(path, "plugin " + path.getFileName());
        Optional<Driver> driver = plugin.driver();
        try {
            Offer offer = ask(socket);
            driver.filter(before -> !before.equals(offer.driver())).ifPresent(Driver::remove);
            driver = Optional.of(offer.driver());
            offer.driver().handler().add(offer.driver().name(), offer.endpoint(), offer.versions());
            tell(socket, Optional.empty());
            LOG.atInfo()
                    .addKeyValue("driver", offer.driver().name())
                    .addKeyValue("type", offer.driver().handler().type())
                    .log("driver registered");
            return new Plugin(plugin.file(), driver, true, 0, Instant.EPOCH);
        } catch (PluginRejected rejected) {
            LOG.atError()
                    .addKeyValue("plugin", path)
                    .addKeyValue("why", rejected.getMessage())
                    .log("rejected a plugin");
            tell(socket, Optional.of(String.valueOf(rejected.getMessage())));
            return new Plugin(plugin.file(), driver, true, 0, Instant.EPOCH);
        } catch (RuntimeException notYet) { // One plugin's failure must not affect the others.
            (plugin.failures() == 0 ? LOG.atWarn() : LOG.atDebug())
                    .addKeyValue("plugin", path)
                    .addKeyValue("reason", notYet.getMessage())
                    .log("failed to register a plugin, retrying");
            int failures = plugin.failures() + 1;
            return new Plugin(
                    plugin.file(), driver, false, failures, clock.instant().plus(RETRY.after(failures)));
        }
    }

    /**
     * A plugin's registration request.
     *
     * @param endpoint the socket of the driver itself
     */
    private record Offer(Driver driver, Path endpoint, List<String> versions) {}

    private Offer ask(PluginSocket socket) {
        WireMessage plugin = socket.call(REGISTRATION, "GetInfo", WireMessage.EMPTY, DEADLINE);
        String type = plugin.text(1);
        PluginHandler handler = handlers.stream()
                .filter(each -> each.type().equals(type))
                .findFirst()
                .orElseThrow(() ->
                        new PluginRejected("plugin type %s is not supported on this node; supported types: %s"
                                .formatted(
                                        type,
                                        handlers.stream()
                                                .map(PluginHandler::type)
                                                .collect(Collectors.joining(" and ")))));
        return new Offer(
                new Driver(handler, plugin.text(2)),
                plugin.text(3).isEmpty() ? socket.path() : Path.of(plugin.text(3)),
                plugin.texts(4));
    }

    private static void tell(PluginSocket socket, Optional<String> trouble) {
        WireMessage status = WireMessage.EMPTY.with(1, trouble.isEmpty()).with(2, trouble.orElse(""));
        try {
            socket.call(REGISTRATION, "NotifyRegistrationStatus", status, DEADLINE);
        } catch (PluginFailed gone) {
            LOG.atDebug()
                    .addKeyValue("why", gone.getMessage())
                    .log("failed to notify a plugin of its registration status");
        }
    }

    private void drop(Path path, Plugin gone) {
        try {
            gone.driver().ifPresent(driver -> {
                boolean isElsewhere = plugins.entrySet().stream()
                        .anyMatch(other -> !other.getKey().equals(path)
                                && other.getValue().driver().equals(gone.driver()));
                if (!isElsewhere) {
                    driver.remove();
                }
            });
            plugins.remove(path);
        } catch (KubernetesClientException notYet) {
            LOG.atDebug().addKeyValue("why", notYet.getMessage()).log("failed to deregister a driver, retrying");
        }
    }

    @Override
    public void close() {
        task.cancel();
        changes.close();
    }
}
