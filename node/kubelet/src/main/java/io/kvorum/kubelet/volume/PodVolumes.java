package io.kvorum.kubelet.volume;

import io.fabric8.kubernetes.api.model.HostPathVolumeSource;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.files.Directories;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.csi.CsiMounter;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.desired.PodFields;
import io.kvorum.kubelet.desired.SetupFailed;
import io.kvorum.kubelet.fibrechannel.FibreChannelDisk;
import io.kvorum.kubelet.fibrechannel.FibreChannelVolumes;
import io.kvorum.kubelet.image.ImageVolumes;
import io.kvorum.kubelet.iscsi.IscsiDisk;
import io.kvorum.kubelet.linux.MountFailed;
import io.kvorum.kubelet.linux.Mounts;
import io.kvorum.kubelet.linux.Tmpfs;
import io.kvorum.kubelet.meter.VolumeMeters;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Sets up and tears down pod volumes under {@code /var/lib/kubelet/pods/UID/volumes}. A volume that cannot be set up yet is a {@link
 * SetupFailed}. Thread-safe, with one thread per pod at a time.
 */
public final class PodVolumes {
    private static final String REASON = "FailedMount";
    private static final String IMAGE = "image";
    /** The directory, in a pod's directory, in which subPaths are mounted. */
    public static final String PARTS = "volume-subpaths";

    /** Distinguishes a starting pod, without running containers, from one whose volumes may be in use. */
    private enum Stage {
        BEGINS,
        RUNS
    }

    private final NodePaths paths;
    private final ProjectedFiles projected;
    private final Semaphore largeVolumes = new Semaphore(1, true);
    private final CsiMounter ofDrivers;
    private final ImageVolumes ofImages;
    private final NfsMounts shares;
    private final IscsiMounts disks;
    private final FibreChannelVolumes ofFibreChannel;
    private final ClaimedVolumes claims;
    private final EmptyDirs empties;
    private final Mounts mounts;
    private final VolumeMeters meters;
    private final InstantSource clock;
    /** The prepared volumes by pod UID and volume name. An entry is removed with its pod. */
    private final Map<String, SortedMap<String, PreparedVolume>> known = new ConcurrentHashMap<>();

    private final ClaimDirectories claimDirectories = new ClaimDirectories();
    private final VolumeHolds holds;

    /** The providers of CSI and image volumes, and the meters of all volumes. */
    public record Sources(CsiMounter drivers, ImageVolumes images, VolumeMeters meters) {}

    public PodVolumes(NodePaths paths, ClusterObjects objects, Sources sources, Mounts mounts, InstantSource clock) {
        this.paths = paths;
        this.projected = new ProjectedFiles(objects, clock);
        this.ofDrivers = sources.drivers();
        this.ofImages = sources.images();
        this.shares = new NfsMounts(paths, mounts);
        this.disks = new IscsiMounts(paths, objects, mounts);
        this.ofFibreChannel = new FibreChannelVolumes(paths, mounts);
        this.claims = new ClaimedVolumes(objects, ofDrivers, shares, disks, ofFibreChannel);
        this.empties = new EmptyDirs(mounts);
        this.mounts = mounts;
        this.meters = sources.meters();
        this.clock = clock;
        this.holds = new VolumeHolds(paths.volumeHolds());
    }

    public VolumeHolds holds() {
        return holds;
    }

    /** Sets up all volumes of a pod that has no running container, after checking that they are allowed on this node. */
    public void setUp(PodFields fields) {
        rejectDevices(fields.pod());
        prepare(fields, Stage.BEGINS, _ -> {});
    }

    /**
     * Updates the volumes of a pod that was set up before, and returns where each is.
     *
     * @param outdated receives the failure of each volume that keeps its earlier content
     */
    public SortedMap<String, PreparedVolume> refresh(PodFields fields, Consumer<SetupFailed> outdated) {
        return prepare(fields, Stage.RUNS, outdated);
    }

    /** Throws if a container uses a volume that is not a claim as a block device. */
    private static void rejectDevices(Pod pod) {
        Set<String> claimed = pod.getSpec().getVolumes().stream()
                .filter(volume -> PodClaims.of(pod, volume).isPresent())
                .map(Volume::getName)
                .collect(Collectors.toSet());
        ClaimUse.containers(pod)
                .forEach(container -> container.getVolumeDevices().stream()
                        .filter(device -> !claimed.contains(device.getName()))
                        .findFirst()
                        .ifPresent(device -> {
                            throw new SetupFailed(
                                    "FailedMapVolume",
                                    "container \"%s\" uses volume \"%s\" as a block device, but it is not a claim; list it in volumeMounts"
                                            .formatted(container.getName(), device.getName()));
                        }));
    }

    /**
     * Prepares the volumes that a pod needs. After one volume has failed, only projected and hostPath volumes are still updated. Throws
     * the first failure, with further failures as suppressed exceptions.
     */
    private SortedMap<String, PreparedVolume> prepare(PodFields fields, Stage stage, Consumer<SetupFailed> outdated) {
        String uid = fields.pod().getMetadata().getUid();
        SortedMap<String, PreparedVolume> before = known.getOrDefault(uid, Collections.emptySortedMap());
        SortedMap<String, PreparedVolume> places = new TreeMap<>();
        ProjectionBudget budget = new ProjectionBudget(largeVolumes);
        List<SetupFailed> failures = new ArrayList<>();
        for (Volume volume : needed(fields.pod())) {
            VolumePlugins.of(volume).ifPresent(plugin -> meters.desire(uid, volume.getName(), plugin));
            if (!failures.isEmpty() && !isLocal(volume)) {
                continue; // Storage can take minutes to attach.
            }
            try {
                places.put(volume.getName(), prepareOrReuse(volume, fields, stage, budget, before));
            } catch (SetupFailed failure) {
                Path place = place(paths, fields.pod(), volume);
                if (stage == Stage.RUNS && ProjectedFiles.isProjected(volume) && hasFiles(place)) {
                    places.put(volume.getName(), new PreparedVolume(place, true, true));
                    outdated.accept(failure);
                } else {
                    failures.add(failure);
                }
            }
        }
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(failures.getFirst()::addSuppressed);
            throw failures.getFirst();
        }
        known.put(uid, places);
        claimDirectories.keep(fields.pod(), places);
        claimDirectories.localOf(uid).forEach(holds::requireNone);
        return places;
    }

    private PreparedVolume prepareOrReuse(
            Volume volume, PodFields fields, Stage stage, ProjectionBudget budget, Map<String, PreparedVolume> before) {
        try {
            return timedPrepare(volume, fields, stage, budget);
        } catch (SetupFailed failure) {
            SetupFailed named = failed(volume, isLocal(volume) ? REASON : failure.reason(), failure.message());
            throw failure.missingDirectory().map(named::withMissingDirectory).orElse(named);
        } catch (IOException | UncheckedIOException | MountFailed failure) {
            throw failed(volume, REASON, failure.toString());
        } catch (KubernetesClientException unreachable) {
            // Containers restart with their previous volumes, even while the API server is unreachable.
            return Optional.ofNullable(before.get(volume.getName()))
                    .orElseThrow(() -> failed(volume, REASON, String.valueOf(unreachable.getMessage())));
        } finally {
            budget.endVolume();
        }
    }

    /**
     * Prepares a volume and records the duration. As in upstream, an update of a projected volume counts as a mount, but a check of any
     * other mounted volume does not.
     */
    private PreparedVolume timedPrepare(Volume volume, PodFields fields, Stage stage, ProjectionBudget budget)
            throws IOException {
        String uid = fields.pod().getMetadata().getUid();
        long startNanos = System.nanoTime();
        boolean isSuccess = false;
        try {
            PreparedVolume prepared = prepareOne(volume, fields, stage, budget);
            isSuccess = true;
            return prepared;
        } finally {
            if (!isSuccess || ProjectedFiles.isProjected(volume) || !meters.isMounted(uid, volume.getName())) {
                meters.mountEnded(uid, volume.getName(), startNanos, isSuccess);
            }
        }
    }

    private static boolean isLocal(Volume volume) {
        return ProjectedFiles.isProjected(volume) || volume.getHostPath() != null;
    }

    private static boolean hasFiles(Path projectedVolume) {
        return Files.isSymbolicLink(projectedVolume.resolve("..data"));
    }

    /**
     * Returns the volumes to set up. Skips projected and hostPath volumes that no container mounts. Other volumes are set up even if
     * unused, because they cannot be added for an ephemeral container once the pod runs.
     */
    private static List<Volume> needed(Pod pod) {
        Set<String> mounted = Stream.concat(
                        ClaimUse.containers(pod).flatMap(container -> container.getVolumeMounts().stream()),
                        pod.getSpec().getEphemeralContainers().stream()
                                .flatMap(container -> container.getVolumeMounts().stream()))
                .map(VolumeMount::getName)
                .collect(Collectors.toSet());
        return pod.getSpec().getVolumes().stream()
                .filter(volume -> mounted.contains(volume.getName()) || !isLocal(volume))
                .toList();
    }

    private static SetupFailed failed(Volume volume, String reason, String why) {
        return new SetupFailed(
                reason, "MountVolume.SetUp failed for volume \"%s\" : %s".formatted(volume.getName(), why));
    }

    private PreparedVolume prepareOne(Volume volume, PodFields fields, Stage stage, ProjectionBudget budget)
            throws IOException {
        Pod pod = fields.pod();
        if (ProjectedFiles.isProjected(volume)) {
            return new PreparedVolume(fromApi(volume, fields, stage, budget), true, true);
        }
        if (volume.getEmptyDir() != null) {
            Path place = place(paths, pod, volume);
            empties.prepare(volume.getEmptyDir(), fields, place, staging(pod));
            return new PreparedVolume(place, false, true);
        }
        if (volume.getHostPath() != null) {
            boolean isChecked = stage == Stage.RUNS
                    && known.getOrDefault(pod.getMetadata().getUid(), Collections.emptySortedMap())
                            .containsKey(volume.getName());
            HostPathVolumeSource source = volume.getHostPath();
            return new PreparedVolume(
                    isChecked ? HostPaths.createIfWanted(source) : HostPaths.of(source), false, false);
        }
        if (volume.getPersistentVolumeClaim() != null) {
            boolean readOnly =
                    Boolean.TRUE.equals(volume.getPersistentVolumeClaim().getReadOnly());
            String claim = volume.getPersistentVolumeClaim().getClaimName();
            return claimed(pod, volume, ClaimUse.of(pod, volume, claim, readOnly), stage);
        }
        if (volume.getEphemeral() != null) {
            String claim = pod.getMetadata().getName() + "-" + volume.getName();
            claims.requireMadeFor(pod, claim);
            return claimed(pod, volume, ClaimUse.of(pod, volume, claim, false), stage);
        }
        if (volume.getCsi() != null) {
            Path place = stage == Stage.BEGINS
                    ? ClaimedVolumes.handOver(pod, ofDrivers.mountInline(pod, volume))
                    : ofDrivers.refreshInline(pod, volume);
            boolean readOnly = Boolean.TRUE.equals(volume.getCsi().getReadOnly());
            return new PreparedVolume(place, readOnly, !readOnly);
        }
        if (volume.getNfs() != null) {
            return new PreparedVolume(
                    shares.mount(pod, volume.getName(), volume.getNfs(), List.of()),
                    Boolean.TRUE.equals(volume.getNfs().getReadOnly()),
                    false);
        }
        if (volume.getIscsi() != null) {
            IscsiDisk disk = IscsiDisk.of(volume.getIscsi(), pod.getMetadata().getNamespace());
            Path place = disks.mount(pod, volume.getName(), disk);
            return ofDisk(pod, place, disk.fileSystem().readOnly(), stage);
        }
        if (volume.getFc() != null) {
            FibreChannelDisk disk = FibreChannelDisk.of(volume.getFc(), List.of());
            Path place = ofFibreChannel.mount(pod.getMetadata().getUid(), volume.getName(), disk);
            return ofDisk(pod, place, disk.fileSystem().readOnly(), stage);
        }
        if (volume.getImage() != null) {
            return new PreparedVolume(ofImage(pod, volume), true, false);
        }
        throw new SetupFailed(
                REASON, "this volume type is not supported on this node; use a CSI driver for this storage");
    }

    private static PreparedVolume ofDisk(Pod pod, Path place, boolean readOnly, Stage stage) throws IOException {
        if (stage == Stage.BEGINS) {
            ClaimedVolumes.handOver(pod, new CsiMounter.MountedVolume(place, !readOnly));
        }
        return new PreparedVolume(place, readOnly, !readOnly);
    }

    /**
     * Mounts an image volume unless it is already mounted. A pod keeps the image that it first got, even if the tag later refers to
     * another image.
     */
    private Path ofImage(Pod pod, Volume volume) throws IOException {
        Path place = place(paths, pod, volume);
        if (!mounts.isMounted(place)) {
            Files.createDirectories(place);
            ofImages.mount(pod, volume, place);
        }
        return place;
    }

    private PreparedVolume claimed(Pod pod, Volume volume, ClaimUse use, Stage stage) throws IOException {
        var found = new AtomicReference<PersistentVolume>();
        Consumer<PersistentVolume> bound = persistent -> {
            found.set(persistent);
            VolumePlugins.of(persistent)
                    .ifPresent(plugin -> meters.desire(pod.getMetadata().getUid(), volume.getName(), plugin));
        };
        Path place = stage == Stage.BEGINS ? claims.setUp(pod, use, bound) : claims.find(pod, use, bound);
        PersistentVolume persistent = Objects.requireNonNull(found.get());
        if (!use.readOnly() && ClaimUse.isWritten(pod, volume)) {
            LocalClaim.of(pod, use.claim(), persistent, place).ifPresent(claimDirectories::keep);
        }
        return new PreparedVolume(place, use.readOnly(), ClaimedVolumes.isRelabelled(persistent, use));
    }

    private Path fromApi(Volume volume, PodFields fields, Stage stage, ProjectionBudget budget) throws IOException {
        SortedMap<String, FileContent> files = projected.of(volume, fields, budget);
        Path place = place(paths, fields.pod(), volume);
        Optional<Long> group = ClaimedVolumes.groupOf(fields.pod());
        boolean inMemory = volume.getConfigMap() == null && holdInMemory(place, stage, group);
        if (!Files.exists(place)) {
            EmptyDirs.create(place, staging(fields.pod()), EmptyDirs.mode(group), group);
        }
        new AtomicWriter(
                        place,
                        inMemory ? place : staging(fields.pod()),
                        group,
                        NestedMounts.in(fields.pod(), volume.getName()))
                .write(files, clock.instant());
        return place;
    }

    /**
     * Mounts a tmpfs so that secrets never reach the disk. Returns false if running containers still read files on
     * the disk; those files are kept up to date and are removed when the pod restarts.
     */
    private boolean holdInMemory(Path place, Stage stage, Optional<Long> group) throws IOException {
        if (mounts.isTmpfsMounted(place)) {
            return true;
        }
        if (stage == Stage.RUNS && hasFiles(place)) {
            return false;
        }
        Directories.delete(place);
        Files.createDirectories(place);
        mounts.mountTmpfs(place, new Tmpfs(0, EmptyDirs.mode(group) | EmptyDirs.STICKY, group, false));
        return true;
    }

    private Path staging(Pod pod) {
        return paths.pod(pod.getMetadata().getUid()).resolve("staging");
    }

    public static Path place(NodePaths paths, Pod pod, Volume volume) {
        String kind = volume.getConfigMap() != null
                ? "configmap"
                : volume.getSecret() != null
                        ? "secret"
                        : volume.getDownwardAPI() != null
                                ? "downward-api"
                                : volume.getProjected() != null
                                        ? "projected"
                                        : volume.getImage() != null ? IMAGE : "empty-dir";
        return paths.volumes(pod.getMetadata().getUid(), kind).resolve(volume.getName());
    }

    /**
     * Bind-mounts a subPath at {@code target}, replacing any mount there. The runtime gets this mount instead of the subPath itself,
     * because a container that writes to the volume could replace the subPath.
     *
     * @param shared true if the container's mounts under {@code target} propagate to the host
     */
    public void mountPart(PreparedVolume volume, String subPath, Path target, boolean shared) throws IOException {
        try (SubPath part = SubPath.find(volume.path(), subPath)) {
            mounts.below(target).forEach(mounts::unmount);
            Directories.delete(target);
            Files.createDirectories(target.getParent());
            if (part.file().isDirectory()) {
                Files.createDirectory(target);
            } else {
                Files.createFile(target);
            }
            mounts.bind(part.file().path(), target, shared);
        }
    }

    /** Unmounts and deletes all of a pod's volumes. Idempotent. */
    public void tearDown(String podUid) throws IOException {
        letGo(podUid);
        meters.unmount(podUid, _ -> true, () -> deletePodDirectory(podUid));
    }

    private void deletePodDirectory(String podUid) throws IOException {
        Path folder = paths.pod(podUid);
        unmountAll(folder);
        for (String volume : names(paths.volumes(podUid, IMAGE))) {
            ofImages.release(podUid, volume);
        }
        Directories.delete(folder);
        projected.forget(podUid);
        known.remove(podUid);
    }

    /** Releases only the pod's CSI, iSCSI and Fibre Channel volumes. Idempotent. */
    public void letGo(String podUid) throws IOException {
        claimDirectories.forget(podUid);
        meters.unmount(podUid, VolumePlugins::isAttachable, () -> releaseAttached(podUid));
    }

    private void releaseAttached(String podUid) throws IOException {
        // Unmount subPaths first, or a driver may find its volume busy.
        unmountAll(paths.pod(podUid).resolve(PARTS));
        ofDrivers.release(podUid);
        if (Files.exists(disks.places(podUid))) {
            unmountAll(disks.places(podUid));
            disks.letGo(podUid);
        }
        if (Files.exists(ofFibreChannel.places(podUid))) {
            unmountAll(ofFibreChannel.places(podUid));
        }
        ofFibreChannel.letGo(podUid); // Includes block devices, which are not mounted.
    }

    /**
     * Frees the memory and disk space of a terminated pod's emptyDir, ConfigMap, Secret, downward API and projected volumes. Idempotent.
     */
    public void deleteContents(String podUid) throws IOException {
        meters.unmount(
                podUid,
                plugin -> !VolumePlugins.isAttachable(plugin) && !VolumePlugins.outlivesContainers(plugin),
                () -> deleteLocalVolumes(podUid));
    }

    private void deleteLocalVolumes(String podUid) throws IOException {
        for (String kind : List.of("configmap", "secret", "downward-api", "projected", "empty-dir")) {
            Path directory = paths.volumes(podUid, kind);
            if (Files.exists(directory)) {
                unmountAll(directory);
                Directories.delete(directory);
            }
        }
    }

    /**
     * Unmounts everything under the directory, and throws if a mount remains. Deleting through a mount would delete data that the pod
     * does not own, such as that of a persistent volume.
     */
    private void unmountAll(Path folder) throws IOException {
        List<Path> mounted = mounts.below(folder);
        if (mounted.isEmpty()) {
            return;
        }
        try {
            mounted.forEach(mounts::unmount);
        } catch (MountFailed failure) {
            throw new IOException(failure.getMessage(), failure);
        }
        List<Path> left = mounts.below(folder);
        if (!left.isEmpty()) {
            throw new IOException("cannot delete anything under %s while %s is mounted".formatted(folder, left));
        }
    }

    public ClaimDirectories claimDirectories() {
        return claimDirectories;
    }

    /** The pods that have a directory on this node. */
    public List<String> podUids() {
        return names(paths.pods());
    }

    private static List<String> names(Path parent) {
        try {
            return Directories.names(parent);
        } catch (IOException unreadable) {
            return List.of();
        }
    }
}
