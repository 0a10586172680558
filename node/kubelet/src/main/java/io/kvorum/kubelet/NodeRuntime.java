package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.AuthConfig;
import io.kvorum.cri.runtime.Image;
import io.kvorum.kubelet.cgroup.CgroupDriverSelection;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.containerd.CniDirectories;
import io.kvorum.kubelet.containerd.ContainerDefaults;
import io.kvorum.kubelet.containerd.Containerd;
import io.kvorum.kubelet.containerd.ContainerdPrograms;
import io.kvorum.kubelet.containerd.ContainerdSettings;
import io.kvorum.kubelet.containerd.ContainerdTemplate;
import io.kvorum.kubelet.containerd.ContainerdUnavailable;
import io.kvorum.kubelet.containerd.ExternalRuntime;
import io.kvorum.kubelet.containerd.HostFeatures;
import io.kvorum.kubelet.containerd.ImageArchives;
import io.kvorum.kubelet.containerd.ImageRepair;
import io.kvorum.kubelet.containerd.NodePrograms;
import io.kvorum.kubelet.containerd.PodNetwork;
import io.kvorum.kubelet.containerd.RuntimeEndpoints;
import io.kvorum.kubelet.containerd.RuntimeNetwork;
import io.kvorum.kubelet.containerd.SnapshotterTrial;
import io.kvorum.kubelet.image.CredentialProviders;
import io.kvorum.kubelet.image.ImagePulls;
import io.kvorum.kubelet.image.ImageSync;
import io.kvorum.kubelet.image.PullRecords;
import io.kvorum.kubelet.image.RegistryProbe;
import io.kvorum.kubelet.image.RegistryPulls;
import io.kvorum.kubelet.image.RuntimeImageVolumes;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.Cgroups;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.linux.OomScore;
import io.kvorum.kubelet.linux.SystemdSlices;
import io.kvorum.kubelet.meter.RuntimeCallMeters;
import io.kvorum.kubelet.mirror.ImageCopies;
import io.kvorum.kubelet.mirror.ImageMirror;
import io.kvorum.kubelet.registry.RegistryHosts;
import io.kvorum.kubelet.registry.RewriteRedirector;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.model.task.Threads;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's container runtime: the embedded containerd or an external runtime, its CRI client and the imported images. It needs no cluster,
 * so it starts first, while the node joins. One owner starts and closes it; any thread may wait for it.
 */
public final class NodeRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);
    private static final int STREAM_PORT = 10010;
    private static final Duration IMAGE_CHECK_INTERVAL = Duration.ofSeconds(10);
    /** Long enough for a large image on a slow SD card. */
    private static final Duration SYNC_DEADLINE = Duration.ofMinutes(5);

    private final Plan plan;
    /** Set for each new containerd process. */
    private final AtomicBoolean needsRepair = new AtomicBoolean();

    private final CgroupDriver cgroupDriver;
    private final RuntimeEndpoints endpoints;
    private final ContainerdSettings settings;
    private final Containerd containerd;
    private final Optional<String> networkAdvice;
    private final RuntimeCallMeters callMeters = new RuntimeCallMeters();
    private final CriClient cri;
    private final ImageArchives archives;
    private final ImageSync imageSync;
    private final ImageRepair imageRepair;
    private final CountDownLatch up = new CountDownLatch(1);
    private final CountDownLatch imported = new CountDownLatch(1);
    private final BackgroundTask importTask = imageTask("image-import").build(this::importImages);
    /** Starts after a delay, because startup needs the disk bandwidth. */
    private final BackgroundTask syncTask;

    private volatile Optional<RuntimeException> failure = Optional.empty();
    private volatile Optional<String> snapshotterFailure = Optional.empty();
    /** False for an external runtime other than containerd. */
    private volatile boolean canImport = true;

    private volatile boolean stopsOnClose;

    /**
     * The settings of the container runtime.
     *
     * @param cgroupDriver empty unless the administrator has chosen one
     * @param registries the private registry configuration
     * @param bundledImages the distribution's directory of image archives
     */
    public record Plan(
            NodePaths paths,
            NodePrograms programs,
            Optional<CgroupDriver> cgroupDriver,
            RuntimeNetwork network,
            String pauseImage,
            ContainerDefaults defaults,
            RegistryHosts registries,
            CredentialProviders providers,
            Path bundledImages,
            RuntimeEndpoints endpoints) {}

    private final RewriteRedirector redirector;

    private NodeRuntime(Plan plan) {
        this.endpoints = plan.endpoints().effective(plan.paths());
        ContainerdPrograms programs = plan.programs().containerd();
        ContainerdTemplate template = ContainerdTemplate.select(plan.paths(), programs.version());
        HostFeatures host =
                hostFeatures(template.cgroupDriver().filter(_ -> !isExternal()).or(plan::cgroupDriver));
        this.settings = new ContainerdSettings(
                plan.paths(),
                programs,
                CniDirectories.of(plan.network().pods(), plan.paths()),
                plan.pauseImage(),
                plan.defaults().withFallback(template),
                host,
                STREAM_PORT,
                plan.registries());
        this.plan = plan;
        this.networkAdvice = template.networkAdvice().filter(_ -> !isExternal());
        this.redirector = new RewriteRedirector(plan.registries().registries());
        this.cgroupDriver = host.cgroupDriver();
        this.containerd = new Containerd(settings, plan.programs(), template, plan.network(), this::onResponding);
        Path socket = endpoints.runtime().orElse(plan.paths().containerdSocket());
        this.cri = endpoints
                .images()
                .map(images -> new CriClient(socket, images, callMeters))
                .orElseGet(() -> new CriClient(socket, callMeters));
        this.archives = new ImageArchives(settings, plan.bundledImages(), endpoints.runtime());
        Path root = plan.paths().containerdRoot();
        Command sync = Command.of(SYNC_DEADLINE, "sync", "-f", root.toString());
        this.imageSync = new ImageSync(
                root.resolve(ImageSync.FILE),
                plan.paths().containerdRun().resolve("unrepaired-images"),
                this::imageIds,
                cri.records()::isUnpacked,
                sync::runOrThrow);
        this.imageRepair = new ImageRepair(settings, cri, archives);
        this.syncTask = imageTask("image-sync").after(IMAGE_CHECK_INTERVAL).build(this::syncImages);
    }

    /** An interrupt would make an import look like a damaged archive. */
    private static BackgroundTask.Builder imageTask(String name) {
        return BackgroundTask.named(name)
                .every(IMAGE_CHECK_INTERVAL)
                .deadline(Duration.ofHours(2))
                .expecting(CriException.class, CommandFailed.class, IOException.class, UncheckedIOException.class)
                .backoff(IMAGE_CHECK_INTERVAL, IMAGE_CHECK_INTERVAL)
                .uninterruptible();
    }

    private static HostFeatures hostFeatures(Optional<CgroupDriver> configured) {
        Cgroups cgroups = new Cgroups();
        return new HostFeatures(
                OomScore.protectThisProcess(),
                new HostInfo().hasAppArmor(),
                cgroups.hasController("hugetlb"),
                CgroupDriverSelection.select(cgroups, SystemdSlices.isAvailable(), configured));
    }

    /**
     * Starts containerd in the background.
     *
     * @throws ContainerdUnavailable if the host has no containerd
     */
    public static NodeRuntime start(Plan plan) {
        var runtime = new NodeRuntime(plan);
        Threads.start("containerd-start", runtime::startContainerd);
        return runtime;
    }

    /** Waits for the image import, then replaces containerd with one that has other network settings. */
    public NodeRuntime restartedIn(RuntimeNetwork network) throws InterruptedException {
        imported.await();
        close();
        return start(new Plan(
                plan.paths(),
                plan.programs(),
                plan.cgroupDriver(),
                network,
                plan.pauseImage(),
                plan.defaults(),
                plan.registries(),
                plan.providers(),
                plan.bundledImages(),
                plan.endpoints()));
    }

    /** Any failure is thrown by {@link #awaitUp}, and ends the process. */
    private void startContainerd() {
        try {
            redirector.start();
            ExternalRuntime.leavePrevious(endpoints, plan.paths());
            prepareSystemd();
            if (isExternal()) {
                containerd.stop();
                ExternalRuntime.prepare(endpoints, settings, plan.programs());
            } else {
                if (!containerd.hasData()) {
                    ImageSync.begin(plan.paths().containerdRoot().resolve(ImageSync.FILE));
                }
                containerd.start();
                snapshotterFailure = SnapshotterTrial.failure(
                        settings.defaults().snapshotter(),
                        settings.programs().containerd(),
                        plan.paths().containerdRoot().resolve(".overlay-trial"));
            }
            importTask.start();
        } catch (RuntimeException | Error e) { // the top of the thread
            failure = Optional.of(
                    e instanceof ContainerdUnavailable unavailable
                            ? unavailable
                            : new IllegalStateException("failed to start containerd", e));
            imported.countDown();
        } finally {
            up.countDown();
        }
    }

    private boolean isExternal() {
        return endpoints.runtime().isPresent();
    }

    private void onResponding() {
        // k3d waits for this line.
        LOG.atInfo().log("Containerd is now running");
        needsRepair.set(true);
        importTask.wake();
    }

    private void syncImages() throws IOException {
        imageRepair.saveNames();
        imageSync.step();
    }

    /** Pods wait only for the first attempt, because they must also run on a node whose disk is too full for an import. */
    private void importImages() {
        if (isExternal()) {
            importIntoExternal();
        } else {
            repairAndImport();
        }
    }

    private void importIntoExternal() {
        canImport = cri.isContainerd();
        try {
            if (imported.getCount() > 0) {
                attempt(archives::createDirectory);
                ExternalRuntime.markUsed(plan.paths());
            }
            if (canImport) {
                archives.importNew();
            }
        } finally {
            imported.countDown();
        }
    }

    private void repairAndImport() {
        boolean isFirst = imported.getCount() > 0;
        if (needsRepair.get()) {
            cri.version(); // Postpones the repair until this client has reconnected.
        }
        boolean isNewProcess = needsRepair.getAndSet(false);
        if (!isNewProcess && (isFirst || !containerd.isUp())) {
            return;
        }
        try {
            if (isNewProcess) {
                attempt(archives::createDirectory);
                repair(isFirst);
            }
            archives.importNew();
        } finally {
            if (isFirst) {
                imported.countDown();
                syncTask.start();
            }
        }
    }

    private void prepareSystemd() {
        try {
            if (cgroupDriver == CgroupDriver.SYSTEMD) {
                new SystemdSlices().exemptFromShutdown(Path.of("/run/systemd/system"));
            }
        } catch (IOException | UncheckedIOException | CommandFailed e) {
            LOG.atWarn().setCause(e).log("failed to configure systemd; at shutdown, pods will stop in any order");
        }
    }

    private void repair(boolean isBeforePods) {
        attempt(imageRepair::forgetMissingBlobs);
        if (isBeforePods && containerd.isFirstSinceBoot()) {
            attempt(imageRepair::removeInterruptedPulls);
            attempt(() -> imageSync.removeUnsure(imageRepair::remove));
            attempt(containerd::markBootHandled);
        }
        if (isBeforePods && plan.network().pods() == PodNetwork.BUILT_IN) {
            attempt(() -> containerd.reserveAddresses(cri));
        }
        attempt(imageRepair::restoreRetained);
        attempt(imageRepair::restorePauseImage);
    }

    private interface RepairStep {
        void run() throws IOException;
    }

    private static void attempt(RepairStep step) {
        try {
            step.run();
        } catch (CriException | CommandFailed | IOException | UncheckedIOException failure) {
            LOG.atWarn().addKeyValue("why", failure.getMessage()).log("failed to check or repair containerd's state");
        }
    }

    private Set<String> imageIds() {
        return cri.listImages().stream().map(Image::getId).collect(Collectors.toSet());
    }

    /**
     * Waits until containerd has been started. It may still be recovering its containers.
     *
     * @throws ContainerdUnavailable if it cannot be started
     */
    void awaitUp() throws InterruptedException {
        up.await();
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    /** Blocks until the image archives present at startup are imported, so that pods find their images. */
    void awaitImages() throws InterruptedException {
        imported.await();
    }

    /**
     * Starts the embedded registry mirror; empty if {@code registries.yaml} lists no mirrors. Waits until containerd has been started.
     *
     * @param nodes the cluster's nodes, from the cache
     * @throws ContainerdUnavailable if containerd cannot be started
     */
    public Optional<ImageMirror> shareImages(ImageMirror.NodeIdentity self, Supplier<List<Node>> nodes)
            throws InterruptedException {
        awaitUp();
        if (isExternal()) {
            LOG.atWarn().log("the embedded registry mirror does not work with an external container runtime");
            return Optional.empty();
        }
        return ImageMirror.start(self, plan.paths(), plan.registries(), cri.records()::find, nodes);
    }

    /** The images in archives: the bundled ones and those that the administrator added. */
    private ImagePulls.SpareImages spareImages() {
        return new ImagePulls.SpareImages() {
            @Override
            public boolean bring(String image) {
                return canImport && archives.bring(image);
            }

            @Override
            public boolean bringBack(String image) {
                return canImport && archives.bringBack(image);
            }

            @Override
            public boolean has(String image) {
                return canImport && archives.has(image);
            }

            @Override
            public Optional<String> standInFor(String image) {
                return archives.standInFor(image);
            }
        };
    }

    /** Returns the parts that get images onto the node. Call it once, because the records must be shared. */
    ImageCopies.Parts imageParts() {
        var records = new PullRecords(
                plan.paths().imagePullRecords(), image -> cri.imageStatus(image).map(Image::getId));
        return new ImageCopies.Parts(
                new RegistryPulls(cri, credentials(), records),
                spareImages(),
                isExternal() ? List.of() : archives.importCommand());
    }

    /** The probe knows neither the settings of an external runtime, nor a proxy. */
    RegistryProbe registryProbe() {
        boolean hasProxy =
                System.getenv().keySet().stream().anyMatch(name -> name.matches("(?i)(containerd_)?https?_proxy"));
        return new RegistryProbe(registry -> isExternal() || hasProxy
                ? List.of()
                : plan.registries().endpointsOf(registry, plan.paths().registryHosts()));
    }

    RuntimeImageVolumes.Unpacker unpacker() {
        return archives::unpack;
    }

    boolean hasSeLinux() {
        return plan.defaults().hasSeLinux();
    }

    CgroupDriver cgroupDriver() {
        return cgroupDriver;
    }

    /** Only a call shows whether an external runtime is up. */
    boolean isUp() {
        return isExternal() || containerd.isUp();
    }

    /** Returns the reason why the embedded containerd cannot create a container's file system. */
    Optional<String> snapshotterFailure() {
        return snapshotterFailure;
    }

    Optional<String> networkAdvice() {
        return networkAdvice;
    }

    CriClient cri() {
        return cri;
    }

    RuntimeCallMeters callMeters() {
        return callMeters;
    }

    ImagePulls.NodeCredentials credentials() {
        return new ImagePulls.NodeCredentials() {
            @Override
            public List<AuthConfig> of(String registry) {
                return plan.registries().credentialsFor(registry);
            }

            @Override
            public List<AuthConfig> provided(String image) {
                return plan.providers().of(image);
            }
        };
    }

    ImageArchives archives() {
        return archives;
    }

    Optional<Path> launcher() {
        return plan.programs().launcher();
    }

    /** Makes {@link #close} end containerd, because the host shuts down. */
    void stopOnClose() {
        stopsOnClose = true;
    }

    /** Leaves containerd and the containers running. */
    @Override
    public void close() {
        importTask.cancel();
        syncTask.cancel();
        try {
            up.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        imported.countDown();
        redirector.close();
        cri.close();
        if (stopsOnClose) {
            containerd.stop();
        } else {
            containerd.close();
        }
    }
}
