package io.kvorum.kubelet;

import io.fabric8.kubernetes.api.model.Node;
import io.kvorum.cri.CriClient;
import io.kvorum.cri.CriException;
import io.kvorum.cri.runtime.Image;
import io.kvorum.kubelet.cgroup.CgroupDriverSelection;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.containerd.CniDirectories;
import io.kvorum.kubelet.containerd.ContainerDefaults;
import io.kvorum.kubelet.containerd.Containerd;
import io.kvorum.kubelet.containerd.ContainerdSettings;
import io.kvorum.kubelet.containerd.ContainerdTemplate;
import io.kvorum.kubelet.containerd.ContainerdUnavailable;
import io.kvorum.kubelet.containerd.HostFeatures;
import io.kvorum.kubelet.containerd.ImageArchives;
import io.kvorum.kubelet.containerd.ImageRepair;
import io.kvorum.kubelet.containerd.NodePrograms;
import io.kvorum.kubelet.containerd.PodNetwork;
import io.kvorum.kubelet.image.ImagePulls;
import io.kvorum.kubelet.image.ImageSync;
import io.kvorum.kubelet.linux.CgroupDriver;
import io.kvorum.kubelet.linux.Cgroups;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.linux.OomScore;
import io.kvorum.kubelet.linux.SystemdSlices;
import io.kvorum.kubelet.meter.RuntimeCallMeters;
import io.kvorum.kubelet.mirror.ImageMirror;
import io.kvorum.kubelet.registry.RegistryHosts;
import io.kvorum.network.Command;
import io.kvorum.network.CommandFailed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's container runtime: containerd, its CRI client and the imported images. It needs no cluster, so it starts first, while the
 * node joins. One owner starts and closes it; any thread may wait for it.
 */
public final class NodeRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);
    private static final int STREAM_PORT = 10010;
    private static final Duration SYNC_LOOK = Duration.ofSeconds(10);
    /** Long enough for a large image on a slow SD card. */
    private static final Duration SYNC_DEADLINE = Duration.ofMinutes(5);

    private final Plan plan;
    private final CgroupDriver cgroupDriver;
    private final Containerd containerd;
    private final RuntimeCallMeters callMeters = new RuntimeCallMeters();
    private final CriClient cri;
    private final ImageArchives archives;
    private final ImageSync imageSync;
    private final ImageRepair imageRepair;
    private final CountDownLatch up = new CountDownLatch(1);
    private final CountDownLatch imported = new CountDownLatch(1);
    private final CountDownLatch closing = new CountDownLatch(1);
    private volatile Optional<ContainerdUnavailable> failure = Optional.empty();

    /**
     * The settings of the container runtime.
     *
     * @param cgroupDriver empty unless the administrator has chosen one
     * @param registries the private registry configuration
     * @param imagesOnDemand a directory of archives that are imported when a pod requests one of their images
     * @param bringArchives adds archives to the import directory before the first import
     */
    public record Plan(
            NodePaths paths,
            NodePrograms programs,
            Optional<CgroupDriver> cgroupDriver,
            PodNetwork network,
            String pauseImage,
            ContainerDefaults defaults,
            RegistryHosts registries,
            Path imagesOnDemand,
            Runnable bringArchives) {}

    private NodeRuntime(Plan plan) {
        HostFeatures host = hostFeatures(plan);
        ContainerdSettings settings = new ContainerdSettings(
                plan.paths(),
                plan.programs().containerd(),
                CniDirectories.of(plan.network(), plan.paths()),
                plan.pauseImage(),
                plan.defaults(),
                host,
                STREAM_PORT,
                plan.registries());
        this.plan = plan;
        this.cgroupDriver = host.cgroupDriver();
        this.containerd = new Containerd(settings, plan.programs());
        this.cri = new CriClient(plan.paths().containerdSocket(), callMeters);
        this.archives = new ImageArchives(settings, plan.imagesOnDemand());
        Path root = plan.paths().containerdRoot();
        Command sync = Command.of(SYNC_DEADLINE, "sync", "-f", root.toString());
        this.imageSync = new ImageSync(root.resolve("images-on-disk"), this::imageIds, sync::runOrThrow);
        this.imageRepair = new ImageRepair(settings, cri);
    }

    private static HostFeatures hostFeatures(Plan plan) {
        Cgroups cgroups = new Cgroups();
        Optional<CgroupDriver> configured =
                ContainerdTemplate.cgroupDriver(plan.paths().containerdConfig()).or(plan::cgroupDriver);
        return new HostFeatures(
                OomScore.protectThisProcess(),
                new HostInfo().securityModules().appArmor(),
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
        Thread.ofVirtual().name("node-runtime").start(runtime::run);
        return runtime;
    }

    /** Waits for the image import, then restarts containerd with another pod network. */
    public NodeRuntime restartedIn(PodNetwork network) throws InterruptedException {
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
                plan.imagesOnDemand(),
                plan.bringArchives()));
    }

    private void run() {
        try {
            if (!containerd.hasData()) {
                imageSync.begin();
            }
            prepareSystemd();
            containerd.start();
        } catch (ContainerdUnavailable e) {
            failure = Optional.of(e);
        } finally {
            up.countDown();
        }
        try {
            if (failure.isEmpty()) {
                if (containerd.isFirstSinceBoot()) {
                    repairImages();
                }
                plan.bringArchives().run();
                archives.importNew();
            }
        } finally {
            imported.countDown();
        }
        if (failure.isEmpty()) {
            keepImagesOnDisk();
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

    /** Syncs the images to disk after a delay, because startup needs the disk bandwidth. */
    private void keepImagesOnDisk() {
        try {
            while (!closing.await(SYNC_LOOK.toMillis(), TimeUnit.MILLISECONDS)) {
                try {
                    imageSync.step();
                } catch (CriException | CommandFailed | UncheckedIOException notNow) {
                    if (closing.getCount() > 0) {
                        LOG.atWarn()
                                .addKeyValue("why", notNow.getMessage())
                                .log("failed to sync new images to disk, retrying");
                    }
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void repairImages() {
        try {
            imageRepair.removeInterruptedPulls();
            Set<String> unsure = imageSync.unsure();
            if (!unsure.isEmpty()) {
                imageRepair.remove(unsure);
                archives.importAgain();
            }
        } catch (CriException | CommandFailed | UncheckedIOException failure) {
            LOG.atWarn()
                    .addKeyValue("why", failure.getMessage())
                    .log("failed to verify the images pulled just before the host stopped");
        }
    }

    private Set<String> imageIds() {
        return cri.listImages().stream().map(Image::getId).collect(Collectors.toSet());
    }

    /**
     * Waits until containerd responds.
     *
     * @throws ContainerdUnavailable if it does not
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
     * Starts the embedded registry mirror; empty if {@code registries.yaml} lists no mirrors. Waits until containerd responds.
     *
     * @param nodes the cluster's nodes, from the cache
     * @throws ContainerdUnavailable if containerd does not respond
     */
    public Optional<ImageMirror> shareImages(ImageMirror.NodeIdentity self, Supplier<List<Node>> nodes)
            throws InterruptedException {
        awaitUp();
        return ImageMirror.start(self, plan.paths(), plan.registries(), cri.records()::find, nodes);
    }

    /** The images in archives: the bundled ones and those that the administrator added. */
    ImagePulls.SpareImages spareImages() {
        return new ImagePulls.SpareImages() {
            @Override
            public boolean bring(String image) {
                return archives.bring(image);
            }

            @Override
            public boolean bringBack(String image) {
                return archives.bringBack(image);
            }
        };
    }

    CgroupDriver cgroupDriver() {
        return cgroupDriver;
    }

    boolean isUp() {
        return containerd.isUp();
    }

    CriClient cri() {
        return cri;
    }

    RuntimeCallMeters callMeters() {
        return callMeters;
    }

    RegistryHosts registries() {
        return plan.registries();
    }

    ImageArchives archives() {
        return archives;
    }

    /** Stops containerd; containers keep running. */
    @Override
    public void close() {
        closing.countDown();
        try {
            up.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        cri.close();
        containerd.close();
    }
}
