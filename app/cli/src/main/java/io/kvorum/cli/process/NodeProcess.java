package io.kvorum.cli.process;

import io.kvorum.cli.options.NodeSettings;
import io.kvorum.model.task.TaskRegistry;
import io.kvorum.server.RunningNode;
import io.kvorum.server.config.FirstStart;
import io.kvorum.server.config.HostInfo;
import io.kvorum.server.config.NodeOptions;
import io.kvorum.server.config.Settings;
import io.kvorum.server.host.HostWatch;
import io.kvorum.server.host.Logging;
import io.kvorum.server.host.SystemdNotifier;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;

/** Runs a server or an agent until SIGTERM, and starts it again within this process when the host has changed. Used by one thread. */
public final class NodeProcess {
    private final Settings settings;
    private final Class<?> command;
    private final SystemdNotifier manager = SystemdNotifier.ofEnvironment();
    private boolean hasStarted;

    /** Starts a node whose configuration is valid. It must leave nothing running if it fails. */
    public interface Start {

        RunningNode run(TaskRegistry tasks, CountDownLatch stopRequest, HostWatch host);
    }

    /** @param command names the logger of the configuration's warnings */
    public NodeProcess(Settings settings, Class<?> command) {
        this.settings = settings;
        this.command = command;
    }

    /**
     * @param startsEarly true to start with the previous address while the host has none
     * @param configure validates the settings for the node's addresses
     */
    public void run(boolean startsEarly, Function<HostInfo, Start> configure) throws InterruptedException {
        TaskRegistry tasks = TaskRegistry.install();
        Logging.start(settings.isOn(NodeOptions.DEBUG));
        try (var signal = new StopSignal();
                var heap = new HeapSizeController(MappedFilePages::release).start();
                var watch = new HostWatch(settings, signal::askRestart, this::reportWait)) {
            do {
                Optional<RunningNode> started =
                        signal.start(() -> prepare(configure.apply(watch.prepareStart(startsEarly)))
                                .run(tasks, signal.asked(), watch));
                if (started.isPresent()) {
                    try (RunningNode node = started.get()) {
                        watch.nodeHasStarted();
                        manager.ready();
                        heap.nodeIsReady();
                        node.awaitStop(signal.asked());
                        if (signal.isExiting()) {
                            manager.stopping();
                        }
                    }
                }
            } while (signal.resume());
        }
    }

    private Start prepare(Start start) {
        if (!hasStarted) {
            hasStarted = true;
            FirstStart.check(settings);
            NodeSettings.startLogging(settings, settings.isOn(NodeOptions.DEBUG), command);
        }
        return start;
    }

    /** A mistyped flag must not remain unreported for the length of the wait. */
    private void reportWait(String status) {
        settings.rejectIfProblematic();
        manager.status(status);
    }
}
