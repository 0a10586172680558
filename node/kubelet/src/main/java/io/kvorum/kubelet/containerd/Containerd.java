package io.kvorum.kubelet.containerd;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.model.task.BackgroundTask;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supervises containerd: starts it in a separate session, adopts one that a previous run left running, and restarts it when it exits.
 * One owner starts and closes it; {@link #isUp} is thread-safe.
 */
public final class Containerd implements AutoCloseable {
    private static final String OWN_VARIABLE = "CONTAINERD_";
    private static final Logger LOG = LoggerFactory.getLogger(Containerd.class);
    private static final Duration START_DEADLINE = Duration.ofSeconds(60);
    private static final Duration STOP_DEADLINE = Duration.ofSeconds(10);
    private static final Duration LONGEST_BACKOFF = Duration.ofSeconds(30);
    private static final Duration LOG_CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final long LARGEST_LOG_BYTES = 20L << 20;
    private static final Path CNI_RECORDS = Path.of("/var/lib/cni");

    private final ContainerdSettings settings;
    private final NodePrograms programs;
    private final Path pidFile;
    private final BackgroundTask supervisor = BackgroundTask.named("containerd-supervisor")
            .every(Duration.ofSeconds(1))
            .expecting(ContainerdUnavailable.class)
            .backoff(Duration.ofSeconds(2), LONGEST_BACKOFF)
            .neededForPods()
            .uninterruptible()
            .build(this::restartIfExited);
    private final BackgroundTask logRotation = BackgroundTask.named("containerd-log-rotation")
            .every(LOG_CHECK_INTERVAL)
            .expecting(IOException.class)
            .backoff(LOG_CHECK_INTERVAL, Duration.ofMinutes(1))
            .uninterruptible()
            .build(this::rotateLog);
    private volatile Optional<ProcessHandle> process = Optional.empty();
    private volatile boolean isFirstSinceBoot;
    private boolean isRestarting;

    public Containerd(ContainerdSettings settings, NodePrograms programs) {
        this.settings = settings;
        this.programs = programs;
        this.pidFile = settings.paths().containerdRun().resolve("containerd.pid");
    }

    /**
     * Starts or adopts containerd, and returns when it responds.
     *
     * @throws ContainerdUnavailable if containerd does not respond within a minute
     */
    public void start() {
        // /run is empty after a reboot.
        isFirstSinceBoot = Files.notExists(settings.paths().containerdRun());
        cleanUpNetworkRecords();
        boolean unchanged = writeConfiguration();
        Optional<ProcessHandle> previous = findPrevious();
        if (previous.filter(this::isSelectedProgram).isPresent() && unchanged && answers()) {
            process = previous;
            LOG.atInfo().addKeyValue("pid", previous.get().pid()).log("adopted the running containerd");
        } else {
            previous.ifPresent(Containerd::terminate);
            launch();
            awaitAnswer();
        }
        supervisor.start();
        logRotation.start();
    }

    /**
     * Returns true if the running containerd is the selected binary. It is a different binary after an upgrade or a change of
     * --prefer-bundled-bin.
     */
    private boolean isSelectedProgram(ProcessHandle running) {
        try {
            return Files.isSameFile(
                    Path.of("/proc/" + running.pid() + "/exe"),
                    settings.programs().containerd());
        } catch (IOException gone) {
            return false;
        }
    }

    private void cleanUpNetworkRecords() {
        CniStateCleanup records = new CniStateCleanup(CNI_RECORDS);
        records.removeUnreadableResults();
        if (isFirstSinceBoot) {
            records.freeAddresses();
        }
    }

    /** Returns true if this is containerd's first start since boot, so that no earlier container is running. */
    public boolean isFirstSinceBoot() {
        return isFirstSinceBoot;
    }

    /** Returns true if containerd has run on this host before. */
    public boolean hasData() {
        return Files.exists(settings.paths().containerdRoot());
    }

    public boolean isUp() {
        return process.map(ProcessHandle::isAlive).orElse(false);
    }

    /** Writes config.toml. Returns true if it is unchanged, so that a running containerd need not be restarted. */
    private boolean writeConfiguration() {
        Path file = settings.paths().containerdConfig();
        try {
            for (Path directory : List.of(
                    file.getParent(),
                    settings.paths().registryHosts(),
                    settings.cni().configurations(),
                    settings.paths().containerdRoot(),
                    settings.paths().containerdRun())) {
                Files.createDirectories(directory);
            }
            programs.linkInto(settings.paths().run(), settings.programs());
            if (settings.cni().equals(CniDirectories.USUAL)) {
                settings.cni().provideBasicPlugins(settings.programs().cniPlugins());
            } else {
                settings.cni().linkPlugins(settings.programs().cniPlugins());
            }
            settings.registries().writeInto(settings.paths().registryHosts());
            String runtimes = AlternativeRuntimes.toToml(
                    programs::alternativeRuntime,
                    ContainerdTemplate.text(file),
                    settings.host().usesSystemd());
            String wanted = ContainerdTemplate.render(
                    file, settings.toToml() + runtimes, settings.host().usesSystemd());
            AlternativeRuntimes.require(settings.defaults().runtime(), wanted);
            settings.defaults().requireSnapshotter(wanted, settings.paths().containerdRoot());
            boolean unchanged = Files.exists(file) && Files.readString(file).equals(wanted);
            if (!unchanged) {
                writeSecret(file, wanted);
            }
            if (!Files.exists(settings.paths().crictlConfig())) {
                Files.writeString(settings.paths().crictlConfig(), crictlConfig());
            }
            return unchanged;
        } catch (IOException failure) {
            throw new ContainerdUnavailable(
                    "failed to write the containerd configuration %s: %s".formatted(file, failure.getMessage()),
                    failure);
        }
    }

    /** Writes a file with restricted permissions, because the file may contain registry credentials. */
    private static void writeSecret(Path file, String text) throws IOException {
        Set<PosixFilePermission> ownerOnly = PosixFilePermissions.fromString("rw-------");
        if (Files.exists(file)) {
            Files.setPosixFilePermissions(file, ownerOnly);
        } else {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(ownerOnly));
        }
        Files.writeString(file, text);
    }

    /** The configuration that lets our or upstream's crictl work without flags. The administrator's settings are kept. */
    private String crictlConfig() {
        return "runtime-endpoint: unix://%s%n".formatted(settings.paths().containerdSocket());
    }

    /** Finds the containerd process of a previous run. Checks the command line too, because the PID may have been reused. */
    private Optional<ProcessHandle> findPrevious() {
        try {
            long pid = Long.parseLong(Files.readString(pidFile).strip());
            String words = Files.readString(Path.of("/proc/" + pid + "/cmdline"));
            return words.contains(settings.paths().containerdConfig().toString())
                    ? ProcessHandle.of(pid)
                    : Optional.empty();
        } catch (IOException | NumberFormatException none) {
            return Optional.empty();
        }
    }

    private void launch() {
        Path log = settings.paths().containerdLog();
        ProcessBuilder builder = new ProcessBuilder(
                        "setsid",
                        settings.programs().containerd().toString(),
                        "-c",
                        settings.paths().containerdConfig().toString())
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(ownVariables(builder.environment()));
        builder.environment().remove("NOTIFY_SOCKET");
        builder.environment()
                .merge("PATH", settings.paths().programs().toString(), (rest, first) -> first + ":" + rest);
        try {
            Process started = builder.start();
            process = Optional.of(started.toHandle());
            Files.writeString(pidFile, Long.toString(started.pid()));
            LOG.atInfo()
                    .addKeyValue("pid", started.pid())
                    .addKeyValue("log", log)
                    .log("started containerd");
        } catch (IOException failure) {
            throw new ContainerdUnavailable("failed to start containerd: " + failure.getMessage(), failure);
        }
    }

    /** As in K3s, {@code CONTAINERD_HTTPS_PROXY} sets {@code HTTPS_PROXY} only for containerd, and so on. */
    static SortedMap<String, String> ownVariables(Map<String, String> environment) {
        SortedMap<String, String> own = new TreeMap<>();
        environment.forEach((name, value) -> {
            if (name.startsWith(OWN_VARIABLE) && name.length() > OWN_VARIABLE.length()) {
                own.put(name.substring(OWN_VARIABLE.length()), value);
            }
        });
        return own;
    }

    private void awaitAnswer() {
        long deadline = System.nanoTime() + START_DEADLINE.toNanos();
        while (System.nanoTime() < deadline) {
            if (answers()) {
                return;
            }
            if (!isUp()) {
                throw new ContainerdUnavailable("containerd exited right after it started; see its log, "
                        + settings.paths().containerdLog());
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        throw new ContainerdUnavailable("containerd did not respond on %s within %d s; see %s"
                .formatted(
                        settings.paths().containerdSocket(),
                        START_DEADLINE.toSeconds(),
                        settings.paths().containerdLog()));
    }

    private boolean answers() {
        if (!Files.exists(settings.paths().containerdSocket())) {
            return false;
        }
        try (CriClient client = new CriClient(settings.paths().containerdSocket())) {
            client.version();
            return true;
        } catch (CriException notYet) {
            return false;
        }
    }

    private void restartIfExited() {
        if (!isUp()) {
            if (!isRestarting) {
                LOG.atWarn()
                        .addKeyValue("log", settings.paths().containerdLog())
                        .log("containerd exited, restarting it");
            }
            isRestarting = true;
            launch();
            awaitAnswer();
        }
        isRestarting = false;
    }

    /** Limits the size of containerd's log. containerd appends to the log, so the file can be truncated while it is open. */
    private void rotateLog() throws IOException {
        Path log = settings.paths().containerdLog();
        if (Files.exists(log) && Files.size(log) > LARGEST_LOG_BYTES) {
            Files.copy(log, log.resolveSibling("containerd.log.1"), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
            try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
                channel.truncate(0);
            }
        }
    }

    private static void terminate(ProcessHandle handle) {
        handle.destroy();
        try {
            handle.onExit().get(STOP_DEADLINE.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException stuck) {
            handle.destroyForcibly();
        }
    }

    /** Stops containerd; shims and containers keep running. */
    @Override
    public void close() {
        logRotation.cancel();
        supervisor.close();
        process.ifPresent(Containerd::terminate);
        process = Optional.empty();
    }
}
