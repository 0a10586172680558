package io.kvorum.controllers.attach;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.AttachedVolumeBuilder;
import io.fabric8.kubernetes.api.model.CSIPersistentVolumeSource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentSpec;
import io.kvorum.client.ObjectApi.Dependents;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.DriverVolumeNames;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The attach/detach controller. It creates VolumeAttachments so that CSI attachers attach volumes to the nodes of their pods, and
 * deletes them when the nodes no longer use the volumes. A key is NODE/VOLUME. Writes VolumeAttachments and the nodes' lists of attached
 * volumes.
 */
public final class AttachController extends KeyedController {
    private static final String BY_NODE = "attach-node";
    private static final String BY_DRIVER = "attach-driver";
    private static final Duration LOOK = Duration.ofSeconds(15);
    /**
     * The time allowed for a node to report the volumes that it is about to mount. A node does so within seconds, even for a pod that is
     * already deleted.
     */
    private static final Duration SETTLING = Duration.ofSeconds(5);
    /** As in upstream, a volume is force-detached from a node that has not been ready for this long. */
    private static final Duration FORCE = Duration.ofMinutes(6);

    private final ControllerContext context;

    private final Informer<PersistentVolumeClaim> claims;
    private final Informer<PersistentVolume> volumes;
    private final Informer<Node> nodes;
    private final Informer<CSIDriver> drivers;
    private final Informer<VolumeAttachment> attachments;
    private final Map<ObjectKey, Long> unwantedSinceNanos = new ConcurrentHashMap<>();

    public AttachController(ControllerContext context) {
        super("attachdetach", 1); // two workers could attach a volume to two nodes at once
        this.context = context;
        Informer<Pod> pods = context.informers().of(Pod.class);
        this.claims = context.informers().of(PersistentVolumeClaim.class);
        this.volumes = context.informers().of(PersistentVolume.class);
        this.nodes = context.informers().of(Node.class);
        this.drivers = context.informers().of(CSIDriver.class);
        this.attachments = context.informers().of(VolumeAttachment.class);
        attachments.addIndex(BY_NODE, each -> List.of(each.getSpec().getNodeName()));
        volumes.addIndex(
                BY_DRIVER,
                each -> each.getSpec().getCsi() == null
                        ? List.of()
                        : List.of(each.getSpec().getCsi().getDriver()));
        pods.onChange((before, after) -> enqueueVolumes(newest(before, after)));
        claims.onChange((before, after) -> enqueueUsers(newest(before, after)));
        volumes.onChange((before, after) -> enqueueUsers(newest(before, after)));
        drivers.onChange((before, after) -> volumes.byIndex(
                        BY_DRIVER, newest(before, after).getMetadata().getName())
                .forEach(this::enqueueUsers));
        attachments.onChange((before, after) -> attachmentChanged(newest(before, after)));
        nodes.onChange((before, after) -> {
            String name = newest(before, after).getMetadata().getName();
            attachments.byIndex(BY_NODE, name).forEach(this::enqueue);
        });
    }

    /** Enqueues the attachment and its volume's users, because the volume may now be available to pods on other nodes. */
    private void attachmentChanged(VolumeAttachment attachment) {
        enqueue(attachment);
        Optional.ofNullable(attachment.getSpec().getSource().getPersistentVolumeName())
                .flatMap(volume -> volumes.find(ObjectKey.ofCluster(volume)))
                .ifPresent(this::enqueueUsers);
    }

    private void enqueue(VolumeAttachment attachment) {
        Optional.ofNullable(attachment.getSpec().getSource().getPersistentVolumeName())
                .ifPresent(volume -> enqueue(new ObjectKey(attachment.getSpec().getNodeName(), volume)));
    }

    private void enqueueUsers(PersistentVolume volume) {
        VolumeMatch.claimKey(volume).flatMap(claims::find).ifPresent(this::enqueueUsers);
    }

    private void enqueueUsers(PersistentVolumeClaim claim) {
        context.pods().naming(ObjectKey.of(claim)).stream()
                .filter(pod -> PodClaims.isUsedBy(pod, claim))
                .forEach(this::enqueueVolumes);
    }

    private void enqueueVolumes(Pod pod) {
        if (PodState.isScheduled(pod) && !pod.getSpec().getVolumes().isEmpty()) {
            volumesOf(pod).forEach(name -> enqueue(new ObjectKey(pod.getSpec().getNodeName(), name)));
        }
    }

    private Stream<String> volumesOf(Pod pod) {
        return PodClaims.of(pod).stream()
                .flatMap(key -> claims.find(key).stream())
                .filter(VolumeMatch::hasVolume)
                .map(claim -> claim.getSpec().getVolumeName());
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        String node = key.namespace();
        List<String> news = tellNode(node);
        Optional<PersistentVolume> volume = volumes.find(ObjectKey.ofCluster(key.name()));
        Optional<VolumeAttachment> attachment = attachments.byIndex(BY_NODE, node).stream()
                .filter(isOf(key.name()))
                .findFirst();
        List<Pod> users = context.pods().onNode(node).stream()
                .filter(pod -> !PodState.isFinished(pod))
                .filter(pod -> volumesOf(pod).anyMatch(key.name()::equals))
                .toList();
        boolean isWanted =
                !users.isEmpty() && volume.filter(this::mustBeAttached).isPresent();
        if (isWanted) {
            unwantedSinceNanos.remove(key);
            if (attachment.isEmpty()) {
                return attach(volume.get(), node, users);
            }
            tellUsers(
                    users,
                    attachment.get(),
                    nameOnNode(volume.get()).filter(news::contains).isPresent());
            return Result.done();
        }
        if (attachment.filter(AttachController::mayDetach).isEmpty()) {
            unwantedSinceNanos.remove(key);
            return Result.done();
        }
        return detach(key, attachment.get());
    }

    /** Returns true if this controller may delete the attachment. Attachments that a user created under another name are not deleted. */
    private static boolean mayDetach(VolumeAttachment attachment) {
        return attachment.getMetadata().getName().startsWith("csi-")
                && attachment.getMetadata().getDeletionTimestamp() == null;
    }

    private static Predicate<VolumeAttachment> isOf(String volume) {
        return each -> volume.equals(each.getSpec().getSource().getPersistentVolumeName());
    }

    private boolean mustBeAttached(PersistentVolume volume) {
        CSIPersistentVolumeSource source = volume.getSpec().getCsi();
        return source != null
                && drivers.find(ObjectKey.ofCluster(source.getDriver()))
                        .map(driver -> !Boolean.FALSE.equals(driver.getSpec().getAttachRequired()))
                        .orElse(true);
    }

    private Result attach(PersistentVolume volume, String node, List<Pod> users) {
        String name = volume.getMetadata().getName();
        if (VolumeMatch.isForOneNode(volume) && isElsewhere(name, node)) {
            warn(
                    users,
                    "Multi-Attach error for volume \"%s\" Volume is already %s"
                            .formatted(name, otherUse(volume, node)));
            return Result.again(LOOK);
        }
        CSIPersistentVolumeSource source = volume.getSpec().getCsi();
        context.api()
                .createIfAbsent(new VolumeAttachmentBuilder()
                        .withNewMetadata()
                        .withName(DriverVolumeNames.attachment(source.getDriver(), source.getVolumeHandle(), node))
                        .endMetadata()
                        .withNewSpec()
                        .withAttacher(source.getDriver())
                        .withNodeName(node)
                        .withNewSource()
                        .withPersistentVolumeName(name)
                        .endSource()
                        .endSpec()
                        .build());
        return Result.done();
    }

    private String otherUse(PersistentVolume volume, String node) {
        List<String> pods = VolumeMatch.claimKey(volume).stream()
                .flatMap(claim -> context.pods().naming(claim).stream())
                .filter(pod -> PodState.isScheduled(pod)
                        && !PodState.isFinished(pod)
                        && !node.equals(pod.getSpec().getNodeName()))
                .map(pod -> pod.getMetadata().getName())
                .sorted()
                .toList();
        return pods.isEmpty()
                ? "exclusively attached to one node and can't be attached to another"
                : "used by pod(s) " + String.join(", ", pods);
    }

    /**
     * Returns true if the volume is attached to another node. Reads from the API server, because the informer may be stale and writes
     * from two nodes corrupt a file system.
     */
    private boolean isElsewhere(String volume, String node) {
        return context.api().client().storage().v1().volumeAttachments().list().getItems().stream()
                .filter(isOf(volume))
                .anyMatch(each -> !each.getSpec().getNodeName().equals(node));
    }

    private void tellUsers(List<Pod> users, VolumeAttachment attachment, boolean isNew) {
        String volume = attachment.getSpec().getSource().getPersistentVolumeName();
        if (isNew) {
            users.forEach(pod -> context.events()
                    .normal(
                            pod,
                            "SuccessfulAttachVolume",
                            "AttachVolume.Attach succeeded for volume \"%s\" ".formatted(volume)));
        }
        Optional.ofNullable(attachment.getStatus())
                .filter(status -> !isAttached(attachment) && status.getAttachError() != null)
                .ifPresent(status -> warn(
                        users,
                        "AttachVolume.Attach failed for volume \"%s\" : %s"
                                .formatted(volume, status.getAttachError().getMessage())));
    }

    private void warn(List<Pod> users, String message) {
        users.forEach(pod -> context.events().warning(pod, "FailedAttachVolume", message));
    }

    /** Detaches the volume, unless the node still uses it, because detaching would then lose data. */
    private Result detach(ObjectKey key, VolumeAttachment attachment) {
        // The informer may lack the node, or its latest report.
        Optional<Node> node = context.api().findCurrent(Node.class, ObjectKey.ofCluster(key.namespace()));
        if (node.isPresent() && !NodeState.isOutOfService(node.get())) {
            long now = context.nanoTime().getAsLong();
            Duration unwanted = Duration.ofNanos(now - unwantedSinceNanos.computeIfAbsent(key, _ -> now));
            if (unwanted.compareTo(SETTLING) < 0) {
                return Result.again(SETTLING.minus(unwanted));
            }
            boolean isGivenUp = unwanted.compareTo(FORCE) > 0 && !NodeState.isReady(node.get());
            if (isInUse(attachment, node.get()) && !isGivenUp) {
                return Result.again(LOOK);
            }
        }
        context.api().delete(attachment, Dependents.BACKGROUND);
        unwantedSinceNanos.remove(key);
        return Result.done();
    }

    /** Also compares the attachment's own name, because the PersistentVolume may be missing while the node still has it mounted. */
    private boolean isInUse(VolumeAttachment attachment, Node node) {
        VolumeAttachmentSpec spec = attachment.getSpec();
        List<String> inUse =
                node.getStatus() == null ? List.of() : node.getStatus().getVolumesInUse();
        String prefix = DriverVolumeNames.onNode(spec.getAttacher(), "");
        return volumes.find(ObjectKey.ofCluster(spec.getSource().getPersistentVolumeName()))
                        .flatMap(AttachController::nameOnNode)
                        .filter(inUse::contains)
                        .isPresent()
                || inUse.stream()
                        .filter(name -> name.startsWith(prefix))
                        .map(name -> DriverVolumeNames.attachment(
                                spec.getAttacher(), name.substring(prefix.length()), spec.getNodeName()))
                        .anyMatch(attachment.getMetadata().getName()::equals);
    }

    /** Writes the attached volumes to the node's status and returns those that were not listed before. */
    private List<String> tellNode(String name) {
        Optional<Node> node = nodes.find(ObjectKey.ofCluster(name));
        if (node.isEmpty()) {
            return List.of();
        }
        List<String> attached = attachments.byIndex(BY_NODE, name).stream()
                .filter(AttachController::isAttached)
                .flatMap(each -> Optional.ofNullable(each.getSpec().getSource().getPersistentVolumeName())
                        .flatMap(volume -> volumes.find(ObjectKey.ofCluster(volume)))
                        .flatMap(AttachController::nameOnNode)
                        .stream())
                .sorted()
                .toList();
        List<String> told = node
                .flatMap(each -> Optional.ofNullable(each.getStatus()))
                .map(NodeStatus::getVolumesAttached)
                .orElse(List.of())
                .stream()
                .map(AttachedVolume::getName)
                .toList();
        if (!told.equals(attached)) {
            List<AttachedVolume> entries = attached.stream()
                    .map(volume -> new AttachedVolumeBuilder()
                            .withName(volume)
                            .withDevicePath("")
                            .build())
                    .toList();
            String patch = "{\"status\":{\"volumesAttached\":%s}}"
                    .formatted(
                            context.api().client().getKubernetesSerialization().asJson(entries));
            context.api().mergePatchStatus(Node.class, ObjectKey.ofCluster(name), patch);
        }
        return attached.stream().filter(volume -> !told.contains(volume)).toList();
    }

    private static boolean isAttached(VolumeAttachment attachment) {
        return attachment.getStatus() != null
                && Boolean.TRUE.equals(attachment.getStatus().getAttached());
    }

    private static Optional<String> nameOnNode(PersistentVolume volume) {
        return Optional.ofNullable(volume.getSpec().getCsi())
                .map(source -> DriverVolumeNames.onNode(source.getDriver(), source.getVolumeHandle()));
    }
}
