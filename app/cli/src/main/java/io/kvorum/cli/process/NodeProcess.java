package io.kvorum.cli.process;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.model.FinalStop;
import io.kvorum.model.OperatorError;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.server.RunningNode;
import io.kvorum.server.config.FirstStart;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.server.config.ServerOptions;
import io.kvorum.server.config.Settings;
import io.kvorum.server.host.DataDisks;
import io.kvorum.server.host.HostWatch;
import io.kvorum.server.host.Logging;
import io.kvorum.server.host.SystemdNotifier;
import io.kvorum.server.node.NodeTeardown;
import io.kvorum.server.site.NodeContext;
import io.kvorum.site.node.Installation;
import io.kvorum.site.node.SettingsTrial;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;

/** Runs a server or an agent until SIGTERM, and starts it again within this process when the host has changed. Used by one thread. */
public final class NodeProcess {
    private Settings settings;
    private Supplier<Settings> source;
    private final Class<?> command;
    private final SystemdNotifier manager = SystemdNotifier.ofEnvironment();
    private boolean hasStarted;
    private final Optional<Installation> installation;
    private boolean hasStatus;

    /** Starts a node whose configuration is valid. It must leave nothing running if it fails. */
    public interface Start {

        RunningNode run(TaskRegistry tasks, CountDownLatch stopRequest, HostWatch host);
    }

    /** @param command names the logger of the configuration's warnings */
    public NodeProcess(Settings settings, Class<?> command) {
        this.settings = settings;
        this.source = () -> settings;
        this.command = command;
        this.installation =
                Installation.of(System.getenv(), settings.get(NodeOptions.CONFIG), NodeOptions.DEFAULT_DATA_DIR);
    }

    public NodeProcess reloadingWith(Supplier<Settings> reader) {
        source = reader;
        return this;
    }

    /** Reads the configuration again, for this start and the later ones, because a restore has added to it. */
    public Settings reloadSettings() {
        settings = source.get();
        return settings;
    }

    /**
     * @param startsEarly true to start with the previous address while the host has none
     * @param configure validates the settings for the node's addresses
     */
    public void run(boolean startsEarly, Function<NodeContext, Start> configure) throws InterruptedException {
        TaskRegistry tasks = TaskRegistry.install();
        Logging.start(settings.isOn(NodeOptions.DEBUG));
        Path dataDir = settings.get(NodeOptions.DATA_DIR);
        DataDisks.rejectUnmounted(dataDir);
        try (var signal = new StopSignal();
                var heap = new HeapSizeController(MappedFilePages::release).start();
                var watch = new HostWatch(settings, signal::askRestart, this::reportWait)) {
            var trial = new SettingsTrial(watch::restart);
            do {
                Optional<RunningNode> started = signal.start(() -> {
                    var context = new NodeContext(
                            settings, watch.prepareStart(startsEarly), installation, trial, watch::restart);
                    try {
                        return prepare(configure.apply(context)).run(tasks, signal.asked(), watch);
                    } catch (RuntimeException e) {
                        if (signal.asked().getCount() > 0) {
                            trial.revert("the node did not start: " + e.getMessage());
                        }
                        throw e;
                    }
                });
                if (started.isPresent()) {
                    try (RunningNode node = started.get()) {
                        watch.nodeHasStarted();
                        DataDisks.save(dataDir);
                        manager.ready();
                        if (hasStatus) {
                            hasStatus = false;
                            announce("the node is running");
                        }
                        heap.nodeIsReady();
                        node.awaitStop(signal.asked());
                        if (signal.isExiting()) {
                            manager.stopping();
                        }
                    }
                }
            } while (signal.resume());
        } catch (OperatorError e) {
            if (FinalStop.reasonOf(e).isPresent() && !settings.isOn(ServerOptions.DISABLE_AGENT)) {
                NodeTeardown.run(dataDir);
            }
            throw e;
        }
    }

    private Start prepare(Start start) {
        if (!hasStarted) {
            hasStarted = true;
            FirstStart.check(settings);
            DataDisks.enableRecords();
            NodeSettings.startLogging(settings, settings.isOn(NodeOptions.DEBUG), command);
        }
        return start;
    }

    /** A mistyped flag must not remain unreported for the length of the wait. */
    private void reportWait(String status) {
        settings.rejectIfProblematic();
        manager.status(status);
        if (settings.isSet(ServerOptions.BOOTSTRAP_EXPECT) && !status.isEmpty()) {
            announce(status);
        }
    }

    /** Reports the service as started, because the other hosts may be installed only after this one. */
    public void reportSearch(String status) {
        hasStatus = true;
        announce(status);
        manager.ready();
    }

    /** Staff at a site have only the screen. A serial console can block. */
    private void announce(String status) {
        manager.status(status);
        if (installation.isPresent()) {
            var _ = BoundedCall.start(
                            Duration.ofSeconds(1),
                            () -> Files.writeString(
                                    Path.of("/dev/console"), "\nKvorum: " + status + "\n", StandardOpenOption.WRITE))
                    .within(Duration.ofSeconds(1));
        }
    }
}
