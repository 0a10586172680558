package io.kvorum.kubelet.containerd;

import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.PodSandbox;
import io.kvorum.files.AtomicFile;
import io.kvorum.files.FileDamage;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.nodestate.NodeFile;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supervises containerd: starts it in a separate session, adopts one that a previous run left running, and restarts it when it exits.
 * Closing leaves it running, because containers block when nothing reads their output. One owner starts and closes it; {@link #isUp} is thread-safe.
 */
public final class Containerd implements AutoCloseable {
    private static final String OWN_VARIABLE = "CONTAINERD_";
    private static final Logger LOG = LoggerFactory.getLogger(Containerd.class);
    private static final Duration START_WAIT = Duration.ofSeconds(10);

    private static final Duration LONGEST_BACKOFF = Duration.ofSeconds(30);
    private static final Duration LOG_CHECK_INTERVAL = Duration.ofSeconds(10);
    private static final long LARGEST_LOG_BYTES = 20L << 20;
    private static final Path CNI_RECORDS = NodeFile.CNI.path();

    private final ContainerdSettings settings;
    private final NodePrograms programs;
    private final ContainerdTemplate template;
    private final RuntimeNetwork network;
    private final ContainerdProcess record;
    /** Exists from the first start after a boot until {@link #markBootHandled}, also across restarts. */
    private final Path bootMarker;

    private final ContainerdData data;
    private final Runnable onResponding;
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
    /** False from each launch until containerd responds. */
    private volatile boolean hasResponded;

    private boolean isRestarting;
    private volatile List<String> pathArguments = List.of();

    /** @param onResponding called once for each containerd process, when it first responds */
    public Containerd(
            ContainerdSettings settings,
            NodePrograms programs,
            ContainerdTemplate template,
            RuntimeNetwork network,
            Runnable onResponding) {
        this.template = template;
        this.network = network;
        this.onResponding = onResponding;
        this.data = new ContainerdData(settings.paths(), settings.defaults().snapshotter());
        this.bootMarker = settings.paths().containerdRun().resolve("first-since-boot");
        this.settings = settings;
        this.programs = programs;
        this.record = new ContainerdProcess(settings);
    }

    /**
     * Starts or adopts containerd. Returns when it responds, or after ten seconds: its recovery takes longer with each container, so the
     * supervisor continues to wait as long as the process lives.
     *
     * @throws ContainerdUnavailable if containerd cannot be configured
     */
    public void start() {
        prepareRunDirectory();
        cleanUpNetworkRecords();
        writeConfiguration();
        Optional<ProcessHandle> previous = record.find();
        if (previous.filter(this::isCurrent).isPresent() && answers()) {
            process = previous;
            LOG.atInfo().addKeyValue("pid", previous.get().pid()).log("adopted the running containerd");
            markResponding();
        } else {
            previous.ifPresent(this::replace);
            launchFirst();
        }
        supervisor.start();
        logRotation.start();
    }

    /** The control plane must run without containerd, so the supervisor handles a failure. */
    private void launchFirst() {
        try {
            launch();
            awaitAnswer();
        } catch (ContainerdUnavailable failure) {
            LOG.atError()
                    .addKeyValue("reason", failure.getMessage())
                    .log("containerd did not start, will retry; the node is not Ready until it responds");
        }
    }

    /** The next containerd would not know the containers of a deleted database, and their pods would run twice. */
    private void replace(ProcessHandle previous) {
        boolean hasLostContainers = ContainerdProcess.hasLostDatabase(previous);
        record.terminate(previous);
        if (hasLostContainers) {
            LOG.atWarn()
                    .addKeyValue("file", data.database())
                    .log("containerd's data was deleted; recreating this node's containers");
            new OrphanedContainers(settings, CNI_RECORDS).remove();
        }
    }

    /** Returns false after a change of containerd's binary, configuration or environment. */
    private boolean isCurrent(ProcessHandle running) {
        try {
            return record.isCurrent(running, record.fingerprint(command()));
        } catch (IOException unknown) {
            return false;
        }
    }

    private void prepareRunDirectory() {
        Path run = settings.paths().containerdRun();
        try {
            // /run is empty after a reboot.
            if (Files.notExists(run)) {
                Files.createDirectories(run);
                Files.createFile(bootMarker);
            }
            // The launcher syncs this directory after an import with ctr.
            Files.deleteIfExists(run.resolve("blobs"));
            Files.createSymbolicLink(
                    run.resolve("blobs"), Blobs.of(settings.paths()).directory().toAbsolutePath());
        } catch (IOException failure) {
            throw new ContainerdUnavailable("failed to prepare %s: %s".formatted(run, failure), failure);
        }
    }

    /** Restores the built-in pod network's reservations of the addresses that sandboxes use. */
    public void reserveAddresses(CriClient cri) throws IOException {
        var records = new CniStateCleanup(CNI_RECORDS);
        for (PodSandbox sandbox : cri.listPodSandboxes(Map.of())) {
            String address = cri.podSandboxStatus(sandbox.getId())
                    .map(status -> status.getNetwork().getIp())
                    .orElse("");
            records.reserve(address, sandbox.getId());
        }
    }

    private void cleanUpNetworkRecords() {
        CniStateCleanup records = new CniStateCleanup(CNI_RECORDS);
        records.removeUnreadableResults();
        if (isFirstSinceBoot()) {
            records.freeAddresses();
        }
    }

    /** Returns true if this is containerd's first start since boot, so that no earlier container is running. */
    public boolean isFirstSinceBoot() {
        return Files.exists(bootMarker);
    }

    /** Ends {@link #isFirstSinceBoot}. Call it before the first container starts. */
    public void markBootHandled() throws IOException {
        Files.deleteIfExists(bootMarker);
    }

    /** Returns true if containerd has run on this host before. */
    public boolean hasData() {
        String[] files = settings.paths().containerdRoot().toFile().list();
        return files != null && files.length > 0;
    }

    public boolean isUp() {
        return hasResponded && isAlive();
    }

    private boolean isAlive() {
        return process.map(ProcessHandle::isAlive).orElse(false);
    }

    private void writeConfiguration() {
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
            settings.cni().install(settings.programs().cniPlugins());
            settings.registries().writeInto(settings.paths().registryHosts());
            String wanted = template.render(settings, programs::alternativeRuntime);
            pathArguments = pathArguments(wanted);
            AlternativeRuntimes.require(settings.defaults().runtime(), wanted);
            SnapshotterTrial.require(
                    settings.defaults(), wanted, settings.paths().containerdRoot());
            if (!textOf(file).equals(wanted)) {
                AtomicFile.write(file, wanted, "rw-------"); // may contain registry credentials
            }
            if (FileDamage.isDamagedCopy(FileDamage.read(settings.paths().crictlConfig()), crictlConfig())) {
                AtomicFile.write(settings.paths().crictlConfig(), crictlConfig(), "rw-r--r--");
            }

        } catch (IOException | UncheckedIOException failure) {
            throw new ContainerdUnavailable(
                    "failed to write the containerd configuration %s: %s".formatted(file, failure.getMessage()),
                    failure);
        }
    }

    /** Older complete templates set no paths, because K3s passed them as arguments. */
    private List<String> pathArguments(String configuration) {
        NodePaths paths = settings.paths();
        return configuration.contains(paths.containerdSocket().toString())
                ? List.of()
                : List.of(
                        "--address=" + paths.containerdSocket(),
                        "--state=" + paths.containerdRun(),
                        "--root=" + paths.containerdRoot());
    }

    /** Accepts a missing file and invalid UTF-8. */
    private static String textOf(Path file) throws IOException {
        return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
    }

    /** The configuration that lets our or upstream's crictl work without flags. The administrator's settings are kept. */
    private String crictlConfig() {
        return "runtime-endpoint: unix://%s%n".formatted(settings.paths().containerdSocket());
    }

    private void repairData() {
        try {
            data.repair(new OrphanedContainers(settings, CNI_RECORDS)::remove);
        } catch (IOException | UncheckedIOException | CommandFailed failure) {
            throw new ContainerdUnavailable(
                    "failed to check or repair containerd's data in %s: %s"
                            .formatted(settings.paths().containerdRoot(), failure),
                    failure);
        }
    }

    private ProcessBuilder command() {
        Path log = settings.paths().containerdLog();
        ProcessBuilder builder = new ProcessBuilder(
                        "setsid",
                        settings.programs().containerd().toString(),
                        "-c",
                        settings.paths().containerdConfig().toString())
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.command().addAll(pathArguments);
        builder.environment().putAll(ownVariables(builder.environment()));
        network.addTo(builder.environment());
        builder.environment().remove("NOTIFY_SOCKET");
        builder.environment()
                .merge("PATH", settings.paths().programs().toString(), (rest, first) -> first + ":" + rest);
        return builder;
    }

    private void launch() {
        hasResponded = false;
        repairData();
        try {
            ProcessBuilder builder = command();
            String fingerprint = record.fingerprint(builder);
            Process started = builder.start();
            process = Optional.of(started.toHandle());
            record.save(started.pid(), fingerprint);
            LOG.atInfo()
                    .addKeyValue("pid", started.pid())
                    .addKeyValue("log", settings.paths().containerdLog())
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
        long deadline = System.nanoTime() + START_WAIT.toNanos();
        while (System.nanoTime() < deadline) {
            if (answers()) {
                markResponding();
                return;
            }
            if (!isAlive() && data.hasCrashedContainerd()) {
                launch();
                deadline = System.nanoTime() + START_WAIT.toNanos();
            } else if (!isAlive()) {
                throw new ContainerdUnavailable(
                        ("containerd exited right after it started; see its log, %s. If it reports a damaged database, delete %s: "
                                        + "the next start restores the images and recreates the containers")
                                .formatted(settings.paths().containerdLog(), data.database()));
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        LOG.atWarn()
                .addKeyValue("file", settings.paths().containerdLog())
                .log("containerd is still starting; the node is not Ready until it responds");
    }

    private void markResponding() {
        hasResponded = true;
        onResponding.run();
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
        if (!isAlive()) {
            if (!isRestarting) {
                LOG.atWarn()
                        .addKeyValue("log", settings.paths().containerdLog())
                        .log("containerd exited, restarting it");
            }
            isRestarting = true;
            launch();
            awaitAnswer();
        } else if (!hasResponded && answers()) {
            markResponding();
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

    /** Ends containerd, also one of a previous start. Shims and containers keep running. */
    public void stop() {
        close();
        record.find().ifPresent(record::terminate);
    }

    @Override
    public void close() {
        logRotation.cancel();
        supervisor.close();
    }
}
