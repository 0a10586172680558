package io.kvorum.network.standby;

import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.IpFamily;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.StandbyState;
import io.kvorum.network.proxy.ApiRoutes;
import io.kvorum.network.proxy.StandbyRules;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the {@link StandbyProcess} of this node: saves its state, keeps a {@link Watchdog} waiting, and ends a standby whenever this
 * process serves. See docs/decisions/standby.md. Thread-safe.
 *
 * <pre>
 * STARTING to ARMED   {@link #takeOver}; until then, the standby of the previous process serves
 * any      to ENDED   {@link #handOver} or {@link #cancel}
 * </pre>
 */
public final class Standby {
    private static final Logger LOG = LoggerFactory.getLogger(Standby.class);
    private static final Duration HEARTBEAT = Duration.ofMillis(250);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Applies for {@link #OVERLOAD_PERIOD} after two pauses within that time, because each standby adds to the load. */
    private static final Duration OVERLOAD_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration OVERLOAD_PERIOD = Duration.ofMinutes(1);

    private static final Duration START_DEADLINE = Duration.ofSeconds(15);
    private static final Duration STOP_DEADLINE = Duration.ofSeconds(5);
    private static final Duration POLL = Duration.ofMillis(10);

    /** Each save visits all Services and endpoints, so the pause after it is this multiple of its duration. */
    private static final int SAVE_PAUSE_FACTOR = 50;

    private static final Duration MAX_SAVE_PAUSE = Duration.ofSeconds(5);

    private enum Phase {
        STARTING,
        ARMED,
        ENDED
    }

    /**
     * The node's settings.
     *
     * @param runDirectory the node's directory below /run
     * @param command starts the standby, with the directory as a further argument; empty if this is not an installed distribution
     */
    public record Config(Path runDirectory, List<String> command, List<IpFamily> families, int kubeletPort) {}

    private final Config config;
    private final StandbyFiles files;
    private final List<Consumer<StandbyState>> parts = new CopyOnWriteArrayList<>();
    private final AtomicBoolean isChanged = new AtomicBoolean();
    private final BackgroundTask heartbeat =
            task("standby-heartbeat").every(HEARTBEAT).onPlatformThread().build(this::beat);
    private final BackgroundTask saving =
            task("standby-state").every(MAX_SAVE_PAUSE.multipliedBy(12)).build(this::saveAndPause);

    /** Orders the saves. Taken after this object's lock. */
    private final Object saveLock = new Object();

    private volatile Phase phase = Phase.STARTING;

    /** This and the following fields are guarded by this object. */
    private @Nullable Watchdog watchdog;

    private @Nullable String shell;

    private long pausedAtNanos = System.nanoTime() - OVERLOAD_PERIOD.toNanos();
    private long overloadedAtNanos = pausedAtNanos;
    private boolean isHandedOver;

    public Standby(Config config) {
        this.config = config;
        this.files = StandbyFiles.below(config.runDirectory());
    }

    /** Ends the standby of the server with this port, which now starts without a kubelet and so will not take over. */
    public static void endOfServer(Path runDirectory, int apiPort) throws InterruptedException {
        StandbyFiles files = StandbyFiles.below(runDirectory);
        if (FileDamage.text(files.state())
                .filter(text ->
                        ApiRoutes.read(StandbyState.parse(text)).ownPorts().contains(apiPort))
                .isPresent()) {
            terminate(files);
        }
    }

    private static void terminate(StandbyFiles files) throws InterruptedException {
        files.process().ifPresent(ProcessHandle::destroy);
        await(STOP_DEADLINE, () -> files.process().isEmpty());
    }

    private static BackgroundTask.Builder task(String name) {
        return BackgroundTask.named(name)
                .backoff(Duration.ofSeconds(1), Duration.ofSeconds(10))
                .expecting(IOException.class, UncheckedIOException.class, EnvironmentFailed.class);
    }

    /** Adds a part of the saved state. Call {@link #changed} after each change of it. */
    public void add(Consumer<StandbyState> part) {
        parts.add(part);
        changed();
    }

    /** Does not block. */
    public void changed() {
        if (!isChanged.getAndSet(true)) {
            saving.wake();
        }
    }

    /** Returns true if a standby serves, or has failed without removing its rules. */
    public boolean isRunning() {
        return Files.exists(files.pid());
    }

    /** Ends the standby of the previous process. Call it when this process can give all of its answers. */
    public synchronized void takeOver() throws InterruptedException {
        if (phase != Phase.STARTING || config.command().isEmpty()) {
            return;
        }
        phase = Phase.ARMED;
        try {
            save();
            beat();
        } catch (IOException | UncheckedIOException | EnvironmentFailed _) {
            // The tasks retry and report it.
        } finally {
            heartbeat.start();
            saving.start();
        }
    }

    private synchronized void beat() throws IOException, InterruptedException {
        if (phase != Phase.ARMED) {
            return;
        }
        long now = System.nanoTime();
        if (isRunning()) {
            if (watchdog != null) {
                LOG.atWarn().log("this process did not run for a second or more, so the standby has served meanwhile");
                overloadedAtNanos = now - pausedAtNanos < OVERLOAD_PERIOD.toNanos() ? now : overloadedAtNanos;
                pausedAtNanos = now;
                watchdog.cancel();
                watchdog = null;
            }
            endProcess();
        }
        if (watchdog == null || !watchdog.isAlive()) {
            shell = shell == null ? Watchdog.findShell() : shell;
            watchdog = new Watchdog(shell, config.command(), files);
        }
        watchdog.beat(now - overloadedAtNanos < OVERLOAD_PERIOD.toNanos() ? OVERLOAD_TIMEOUT : TIMEOUT);
    }

    private void endProcess() throws IOException, InterruptedException {
        terminate(files);
        if (isRunning()) {
            files.process().ifPresent(ProcessHandle::destroyForcibly);
            config.families().forEach(family -> new StandbyRules(family).remove());
            files.markEnded();
        }
        LOG.atInfo().log("took over from the standby");
    }

    private void saveAndPause() throws InterruptedException {
        long startNanos = System.nanoTime();
        save();
        Duration pause = Duration.ofNanos(System.nanoTime() - startNanos).multipliedBy(SAVE_PAUSE_FACTOR);
        Thread.sleep(Collections.min(List.of(pause, MAX_SAVE_PAUSE)));
    }

    private void save() {
        synchronized (saveLock) {
            isChanged.set(false);
            var state = new StandbyState();
            StandbyProcess.save(config, phase == Phase.ARMED, state);
            parts.forEach(part -> part.accept(state));
            AtomicFile.write(files.state(), state.text(), "rw-------");
            AtomicFile.write(
                    files.crashRules(), phase == Phase.ARMED ? crashRules(ApiRoutes.read(state)) : "", "rw-------");
        }
    }

    private String crashRules(ApiRoutes routes) {
        return routes.otherServers().isEmpty()
                ? ""
                : config.families().stream()
                        .map(family -> new StandbyRules(family).afterCrash(routes))
                        .collect(Collectors.joining());
    }

    /** Starts the standby, because this process stops. Returns true once it serves; further calls return the same result. */
    public synchronized boolean handOver() {
        Watchdog waiting = end();
        if (waiting != null) {
            try {
                try {
                    save();
                } finally {
                    waiting.startStandby();
                }
                await(START_DEADLINE, () -> Files.exists(files.ready()) || !waiting.isAlive());
            } catch (IOException | UncheckedIOException e) {
                LOG.atDebug().setCause(e).log("failed to prepare the standby");
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            isHandedOver = Files.exists(files.ready());
            if (isHandedOver) {
                LOG.atInfo().log("the standby serves until this node starts again");
            } else {
                LOG.atWarn()
                        .addKeyValue("file", files.log())
                        .log("the standby has not started, so the DNS lookups of this node's pods may fail");
            }
        }
        return isHandedOver;
    }

    /** Starts no standby, because the host shuts down. */
    public synchronized void cancel() {
        Watchdog waiting = end();
        if (waiting != null) {
            waiting.cancel();
        }
    }

    private @Nullable Watchdog end() {
        phase = Phase.ENDED;
        heartbeat.cancel();
        saving.close();
        Watchdog waiting = watchdog;
        watchdog = null;
        return waiting;
    }

    private static void await(Duration limit, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
            Thread.sleep(POLL);
        }
    }
}
