package io.kvorum.controllers.volume;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.controllers.ControllerContext;
import io.kvorum.controllers.KeyedController;
import io.kvorum.controllers.OptionalFields;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Binds each PersistentVolumeClaim to a volume: a pre-bound one, else the smallest available one that matches, else one requested from
 * the provisioner of its class. With WaitForFirstConsumer, binding waits until the scheduler has chosen the pod's node. Reads claims,
 * volumes, classes and nodes; writes claims and the volumes' {@code claimRef}.
 */
public final class ClaimBinder extends KeyedController {
    private static final String WAITS_FOR_POD = "WaitForFirstConsumer";
    private static final String BY_PARTNER = "binder-partner";
    private static final String UNBOUND = "";
    private static final Duration SOON = Duration.ofSeconds(1);

    private final ControllerContext context;
    private final Informer<PersistentVolumeClaim> claims;
    private final Informer<PersistentVolume> volumes;
    private final Informer<StorageClass> classes;
    private final Informer<Node> nodes;
    private final ObjectApi api;
    private final Provisioning provisioning;

    public ClaimBinder(ControllerContext context) {
        super("persistentvolume-binder", 2);
        this.context = context;
        this.claims = context.informers().of(PersistentVolumeClaim.class);
        this.volumes = context.informers().of(PersistentVolume.class);
        this.classes = context.informers().of(StorageClass.class);
        this.nodes = context.informers().of(Node.class);
        this.api = context.api();
        this.provisioning = new Provisioning(classes, api, context.events());
        claims.addIndex(
                BY_PARTNER, claim -> List.of(OptionalFields.or(claim.getSpec().getVolumeName(), UNBOUND)));
        volumes.addIndex(BY_PARTNER, volume -> List.of(claimOf(volume)));
        follow(claims);
        volumes.onChange((before, after) -> volumeChanged(newest(before, after)));
        classes.onChange((before, after) -> enqueueWaiting());
    }

    private static String claimOf(PersistentVolume volume) {
        ObjectReference holder = volume.getSpec().getClaimRef();
        return holder == null ? UNBOUND : holder.getNamespace() + "/" + holder.getName();
    }

    private void volumeChanged(PersistentVolume volume) {
        ObjectReference holder = volume.getSpec().getClaimRef();
        if (holder == null) {
            enqueueWaiting();
        } else {
            VolumeMatch.claimKey(volume).ifPresent(this::enqueue);
        }
        enqueueClaimsOf(volume.getMetadata().getName());
    }

    private void enqueueWaiting() {
        enqueueClaimsOf(UNBOUND);
    }

    private void enqueueClaimsOf(String volume) {
        claims.byIndex(BY_PARTNER, volume).forEach(claim -> enqueue(ObjectKey.of(claim)));
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<PersistentVolumeClaim> claim = claims.find(key);
        if (claim.isEmpty()) {
            return Result.done();
        }
        if (VolumeMatch.hasVolume(claim.get())) {
            return keep(claim.get());
        }
        if (VolumeAnnotations.of(claim.get(), VolumeAnnotations.BIND_COMPLETED).isPresent()) {
            lose(
                    claim.get(),
                    "ClaimLost",
                    "Bound claim has lost reference to PersistentVolume. Data on the volume is lost!");
            return Result.done();
        }
        return claim.get().getMetadata().getDeletionTimestamp() == null ? search(claim.get()) : Result.done();
    }

    /** Reconciles a claim that names its volume, because it is bound or was pre-bound by a user. */
    private Result keep(PersistentVolumeClaim claim) {
        String name = claim.getSpec().getVolumeName();
        boolean wasBound =
                VolumeAnnotations.of(claim, VolumeAnnotations.BIND_COMPLETED).isPresent();
        ObjectKey key = ObjectKey.ofCluster(name);
        Optional<PersistentVolume> volume =
                volumes.find(key).or(() -> context.api().find(PersistentVolume.class, key));
        if (volume.isEmpty()) {
            if (wasBound) {
                lose(claim, "ClaimLost", "Bound claim has lost its PersistentVolume. Data on the volume is lost!");
            }
            return Result.done();
        }
        if (!VolumeMatch.isFor(volume.get(), claim)) {
            if (wasBound) {
                lose(claim, "ClaimMisbound", "Two claims are bound to the same volume, this one is bound incorrectly");
            } else {
                events().warning(
                                claim,
                                "FailedBinding",
                                "volume \"%s\" already bound to a different claim.".formatted(name));
            }
            return Result.done();
        }
        Optional<String> mismatch = wasBound || volume.get().getSpec().getClaimRef() != null
                ? Optional.empty()
                : VolumeSelection.mismatch(volume.get(), claim);
        if (mismatch.isPresent()) {
            events().warning(
                            claim,
                            "VolumeMismatch",
                            "Cannot bind to requested volume \"%s\": %s".formatted(name, mismatch.get()));
            return Result.done();
        }
        if (VolumeMatch.wantsToGrow(claim)) {
            events().normal(claim, "ExternalExpanding", "waiting for an external controller to expand this PVC");
        }
        return bind(volume.get(), claim);
    }

    private Result search(PersistentVolumeClaim claim) {
        // Listed first: a volume that the cache meanwhile shows as reserved must be in at least one of the two lists.
        List<PersistentVolume> free = volumes.byIndex(BY_PARTNER, UNBOUND);
        Optional<PersistentVolume> reserved = volumes
                .byIndex(BY_PARTNER, ObjectKey.of(claim).toString())
                .stream()
                .filter(volume -> isHeldBy(volume, claim)
                        || (VolumeMatch.isFor(volume, claim) && VolumeSelection.fits(volume, claim)))
                .findFirst();
        if (reserved.isPresent()) {
            return bind(reserved.get(), claim);
        }
        Optional<StorageClass> storageClass = classOf(claim);
        Optional<String> node = VolumeAnnotations.of(claim, VolumeAnnotations.SELECTED_NODE);
        boolean waits = storageClass.filter(VolumeMatch::waitsForPod).isPresent();
        if (waits && node.isEmpty()) {
            reportWaiting(claim);
            return Result.done();
        }
        Optional<PersistentVolume> best = waits
                ? VolumeSelection.smallest(claim, reachable(claim, free, node))
                : VolumeSelection.withFewestModes(claim, reachable(claim, free, node));
        if (best.isPresent()) {
            return bind(best.get(), claim);
        }
        provisioning.askFor(claim, storageClass);
        return Result.done();
    }

    private void reportWaiting(PersistentVolumeClaim claim) {
        List<String> pods = context.pods().naming(ObjectKey.of(claim)).stream()
                .filter(pod -> !PodState.isScheduled(pod) && !PodState.isFinished(pod))
                .map(pod -> pod.getMetadata().getName())
                .sorted()
                .toList();
        if (pods.isEmpty()) {
            events().normal(claim, WAITS_FOR_POD, "waiting for first consumer to be created before binding");
        } else {
            events().normal(
                            claim,
                            "WaitForPodScheduled",
                            "waiting for %s %s to be scheduled"
                                    .formatted(pods.size() == 1 ? "pod" : "pods", String.join(",", pods)));
        }
    }

    /**
     * Returns the claim's StorageClass, which decides whether the claim must wait. A class that was created together with the claim may
     * not be cached yet.
     */
    private Optional<StorageClass> classOf(PersistentVolumeClaim claim) {
        String name = VolumeMatch.className(claim);
        ObjectKey key = ObjectKey.ofCluster(name);
        return name.isEmpty()
                ? Optional.empty()
                : classes.find(key).or(() -> context.api().find(StorageClass.class, key));
    }

    /** Excludes volumes that another claim names, whatever their own state, because they may contain data. */
    private Stream<PersistentVolume> reachable(
            PersistentVolumeClaim claim, List<PersistentVolume> free, Optional<String> from) {
        // Without the node, every volume would count as reachable, so a cache that lags must not hide it.
        Optional<Node> node =
                from.map(ObjectKey::ofCluster).flatMap(key -> nodes.find(key).or(() -> api.find(Node.class, key)));
        return free.stream()
                .filter(volume -> claims
                        .byIndex(BY_PARTNER, volume.getMetadata().getName())
                        .stream()
                        .allMatch(other -> other.getMetadata()
                                .getUid()
                                .equals(claim.getMetadata().getUid())))
                .filter(volume -> node.isEmpty() || VolumeMatch.isReachable(volume, node.get()));
    }

    /**
     * Binds the claim to the volume. Writes the volume's claimRef first, so that the volume never has two claims. A stale read causes a
     * retry.
     */
    private Result bind(PersistentVolume volume, PersistentVolumeClaim claim) {
        Optional<PersistentVolume> held = reserve(volume, claim);
        if (held.isEmpty()) {
            return Result.again(SOON);
        }
        String name = volume.getMetadata().getName();
        boolean isRecorded = name.equals(claim.getSpec().getVolumeName())
                && VolumeAnnotations.of(claim, VolumeAnnotations.BIND_COMPLETED).isPresent();
        if (!isRecorded) {
            api.change(claim, live -> named(live, held.get()));
        }
        if (claim.getStatus() == null || !"Bound".equals(claim.getStatus().getPhase())) {
            api.changeStatus(claim, live -> bound(live, held.get()));
        } else if (!claim.getStatus().getAccessModes().equals(volume.getSpec().getAccessModes())) {
            api.changeStatus(
                    claim,
                    live -> new PersistentVolumeClaimBuilder(live)
                            .editStatus()
                            .withAccessModes(volume.getSpec().getAccessModes())
                            .endStatus()
                            .build());
        }
        return Result.done();
    }

    /** Reserves the volume for the claim; returns empty if another claim reserved the volume first. */
    private Optional<PersistentVolume> reserve(PersistentVolume volume, PersistentVolumeClaim claim) {
        if (isHeldBy(volume, claim)) {
            return Optional.of(volume);
        }
        return context.api()
                .change(
                        PersistentVolume.class,
                        ObjectKey.of(volume),
                        live -> VolumeMatch.isFor(live, claim) ? reserved(live, claim) : live)
                .filter(live -> isHeldBy(live, claim));
    }

    private static boolean isHeldBy(PersistentVolume volume, PersistentVolumeClaim claim) {
        ObjectReference holder = volume.getSpec().getClaimRef();
        return holder != null && claim.getMetadata().getUid().equals(holder.getUid());
    }

    private static PersistentVolume reserved(PersistentVolume volume, PersistentVolumeClaim claim) {
        boolean isOurChoice = volume.getSpec().getClaimRef() == null;
        return new PersistentVolumeBuilder(volume)
                .editMetadata()
                .addToAnnotations(isOurChoice ? Map.of(VolumeAnnotations.BOUND_BY_CONTROLLER, "yes") : Map.of())
                .endMetadata()
                .editSpec()
                .withClaimRef(EventRecorder.reference(claim))
                .endSpec()
                .build();
    }

    /**
     * Returns the claim with the volume's name set. The claim keeps its selected node only if the volume was provisioned for this claim.
     */
    private static PersistentVolumeClaim named(PersistentVolumeClaim claim, PersistentVolume volume) {
        boolean isStatic = VolumeAnnotations.of(volume, VolumeAnnotations.BOUND_BY_CONTROLLER)
                        .isPresent()
                && VolumeAnnotations.of(claim, VolumeAnnotations.PROVISIONER).isEmpty();
        return new PersistentVolumeClaimBuilder(claim)
                .editMetadata()
                .removeFromAnnotations(isStatic ? Map.of(VolumeAnnotations.SELECTED_NODE, "") : Map.of())
                .addToAnnotations(VolumeAnnotations.BIND_COMPLETED, "yes")
                .addToAnnotations(
                        VolumeMatch.hasVolume(claim) ? Map.of() : Map.of(VolumeAnnotations.BOUND_BY_CONTROLLER, "yes"))
                .endMetadata()
                .editSpec()
                .withVolumeName(volume.getMetadata().getName())
                .endSpec()
                .build();
    }

    private static PersistentVolumeClaim bound(PersistentVolumeClaim claim, PersistentVolume volume) {
        return new PersistentVolumeClaimBuilder(claim)
                .editOrNewStatus()
                .withPhase("Bound")
                .withAccessModes(volume.getSpec().getAccessModes())
                .withCapacity(volume.getSpec().getCapacity())
                .withCurrentVolumeAttributesClassName(volume.getSpec().getVolumeAttributesClassName())
                .endStatus()
                .build();
    }

    private void lose(PersistentVolumeClaim claim, String reason, String message) {
        if (claim.getStatus() != null && "Lost".equals(claim.getStatus().getPhase())) {
            return;
        }
        api.changeStatus(
                claim,
                live -> new PersistentVolumeClaimBuilder(live)
                        .editOrNewStatus()
                        .withPhase("Lost")
                        .withAccessModes(List.of())
                        .withCapacity(Map.of())
                        .endStatus()
                        .build());
        events().warning(claim, reason, message);
    }

    private EventRecorder events() {
        return context.events();
    }
}
