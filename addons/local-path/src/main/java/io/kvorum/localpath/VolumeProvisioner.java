package io.kvorum.localpath;

import io.fabric8.kubernetes.api.model.HostPathVolumeSource;
import io.fabric8.kubernetes.api.model.LocalVolumeSource;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.KeptVolumes;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Provisions the volume for a pending claim: a directory on the node selected for its pod. One thread per claim. */
final class VolumeProvisioner {
    /** The volume annotation that names the node with its directory. */
    static final String ON_NODE = "local.path.provisioner/selected-node";

    private static final String HOST_NAME = "kubernetes.io/hostname";
    private static final int LONGEST_NAME = 255;
    private static final Set<String> MODES = Set.of("ReadWriteOnce", "ReadWriteOncePod");

    private final ObjectApi api;
    private final StoragePaths paths;
    private final NodeDirectories directories;
    private final EventRecorder events;
    private final Informer<PersistentVolumeClaim> claims;

    VolumeProvisioner(
            ObjectApi api, Informers informers, StoragePaths paths, NodeDirectories directories, EventRecorder events) {
        this.api = api;
        this.paths = paths;
        this.directories = directories;
        this.events = events;
        this.claims = informers.of(PersistentVolumeClaim.class);
    }

    static boolean isAsked(PersistentVolumeClaim claim) {
        return claim.getMetadata().getDeletionTimestamp() == null
                && !VolumeMatch.hasVolume(claim)
                && VolumeAnnotations.of(claim, VolumeAnnotations.PROVISIONER)
                        .filter(LocalPathClass.PROVISIONER::equals)
                        .isPresent();
    }

    Result make(ObjectKey key) {
        Optional<PersistentVolumeClaim> claim =
                claims.find(key).filter(found -> isAsked(found) && !isWaitingForItsPod(found));
        if (claim.isPresent()) {
            try {
                make(claim.get());
            } catch (RuntimeException e) {
                giveUp(claim.get(), String.valueOf(e.getMessage()));
                boolean comesAgain = VolumeAnnotations.of(claim.get(), VolumeAnnotations.SELECTED_NODE)
                        .isPresent();
                if (!comesAgain) { // rescheduling would not help
                    throw e;
                }
            }
        }
        return Result.done();
    }

    private boolean isWaitingForItsPod(PersistentVolumeClaim claim) {
        return VolumeAnnotations.of(claim, VolumeAnnotations.SELECTED_NODE).isEmpty()
                && classOf(claim).filter(VolumeMatch::waitsForPod).isPresent();
    }

    private void make(PersistentVolumeClaim claim) {
        String name = "pvc-" + claim.getMetadata().getUid();
        if (api.find(PersistentVolume.class, ObjectKey.ofCluster(name)).isPresent()) {
            return;
        }
        StorageClass storageClass = classOf(claim)
                .orElseThrow(() ->
                        new IllegalStateException("the StorageClass does not exist, so the reclaim policy is unknown"));
        // The claim's owner can write the annotations that name the provisioner and the node.
        if (!LocalPathClass.PROVISIONER.equals(storageClass.getProvisioner())) {
            throw new IllegalStateException("its provisioner is " + storageClass.getProvisioner());
        }
        Optional<String> shared = paths.shared(storageClass);
        rejectWhatNoDirectoryCanGive(claim, shared.isPresent());
        Node node = VolumeAnnotations.of(claim, VolumeAnnotations.SELECTED_NODE)
                .flatMap(selected -> api.find(Node.class, ObjectKey.ofCluster(selected)))
                .or(() -> shared.isPresent() ? directories.anyNode() : Optional.empty())
                .orElseThrow(
                        () -> new IllegalStateException(
                                "no node is selected for the claim; use a StorageClass whose volumeBindingMode is WaitForFirstConsumer"));
        String on = node.getMetadata().getName();
        if (shared.isEmpty()
                && !VolumeMatch.isInTopology(storageClass, node.getMetadata().getLabels())) {
            throw new IllegalStateException("its allowedTopologies do not include the node " + on);
        }
        Optional<PathPattern> named = PathPattern.of(storageClass);
        String directory = named.map(pattern -> pattern.directory(name, claim))
                .orElseGet(() -> directoryName(name, ObjectKey.of(claim)));
        VolumeDirectory place =
                new VolumeDirectory(shared.orElseGet(() -> paths.of(on, name, storageClass)), directory);
        if (named.isPresent()) {
            rejectWhatIsToBeRemoved(claim, node, place);
        }
        PersistentVolumeBuilder volume = volume(name, claim, storageClass, on);
        var target = new HelperPods.Target(name, on, place, bytes(claim), shared.isPresent());
        boolean isLimited = false;
        if (shared.isPresent()) {
            volume.editSpec()
                    .withHostPath(new HostPathVolumeSource(place.path(), "Directory"))
                    .endSpec();
            directories.makeOnShare(target);
        } else {
            place(volume, claim, storageClass, node, place);
            isLimited = directories.make(target);
        }
        api.createIfAbsent(volume.build());
        events.normal(
                claim,
                "ProvisioningSucceeded",
                "Successfully provisioned volume %s on node %s; %s".formatted(name, on, aboutSize(isLimited)));
    }

    /**
     * Rejects a directory that is about to be deleted. A recreated claim may get the directory of the previous claim with the same name,
     * and its new data would then be deleted with the old data.
     */
    private void rejectWhatIsToBeRemoved(PersistentVolumeClaim claim, Node node, VolumeDirectory place) {
        api.client().persistentVolumes().list().getItems().stream()
                .filter(volume ->
                        VolumeDeleter.isOfEarlierClaim(volume, claim) && VolumeMatch.isReachable(volume, node))
                .filter(volume -> VolumeDeleter.pathOf(volume)
                        .filter(path -> (place.path() + "/").startsWith(path + "/"))
                        .isPresent())
                .findFirst()
                .ifPresent(volume -> {
                    throw new IllegalStateException(
                            "waiting for the directory %s to be deleted with the volume %s before creating it again"
                                    .formatted(
                                            place.path(), volume.getMetadata().getName()));
                });
    }

    static long bytes(PersistentVolumeClaim claim) {
        return Quantity.getAmountInBytes(
                        claim.getSpec().getResources().getRequests().get("storage"))
                .longValue();
    }

    /** Explains to users that only some file systems enforce the size. */
    static String aboutSize(boolean isLimited) {
        return isLimited ? "its capacity is enforced" : "its capacity is not enforced: it shares the disk of its node";
    }

    private Optional<StorageClass> classOf(PersistentVolumeClaim claim) {
        return api.find(StorageClass.class, ObjectKey.ofCluster(VolumeMatch.className(claim)));
    }

    private static void rejectWhatNoDirectoryCanGive(PersistentVolumeClaim claim, boolean isShared) {
        if (!isShared && !MODES.containsAll(claim.getSpec().getAccessModes())) {
            throw new IllegalStateException("a node-local volume supports only ReadWriteOnce and ReadWriteOncePod, not "
                    + claim.getSpec().getAccessModes());
        }
        if ("Block".equals(claim.getSpec().getVolumeMode())) {
            throw new IllegalStateException("block volumes are not supported; omit volumeMode");
        }
        if (claim.getSpec().getSelector() != null) {
            throw new IllegalStateException(
                    "claim.spec.selector is not supported: volumes are provisioned dynamically");
        }
    }

    /** Returns the name of a volume's directory in K3s's format, so that users can find a claim's data by the claim's name. */
    private static String directoryName(String volume, ObjectKey claim) {
        String full = volume + "_" + claim.namespace() + "_" + claim.name();
        return full.length() > LONGEST_NAME ? volume : full;
    }

    /** The volume, except for the location of its data. */
    private static PersistentVolumeBuilder volume(
            String name, PersistentVolumeClaim claim, StorageClass storageClass, String on) {
        String policy = Optional.ofNullable(storageClass.getReclaimPolicy()).orElse("Delete");
        return new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(name)
                .withFinalizers(policy.equals("Delete") ? List.of(VolumeDeleter.FINALIZER) : List.of())
                .addToAnnotations(VolumeAnnotations.PROVISIONED_BY, LocalPathClass.PROVISIONER)
                .addToAnnotations(ON_NODE, on)
                .addToAnnotations(KeptVolumes.annotations(claim, storageClass))
                .endMetadata()
                .withNewSpec()
                .withAccessModes(claim.getSpec().getAccessModes())
                .withCapacity(claim.getSpec().getResources().getRequests())
                .withClaimRef(EventRecorder.reference(claim))
                .withStorageClassName(VolumeMatch.className(claim))
                .withPersistentVolumeReclaimPolicy(policy)
                .withVolumeMode("Filesystem")
                .endSpec();
    }

    private static void place(
            PersistentVolumeBuilder volume,
            PersistentVolumeClaim claim,
            StorageClass storageClass,
            Node node,
            VolumeDirectory place) {
        boolean isLocal = VolumeAnnotations.of(claim, "volumeType")
                .or(() -> VolumeAnnotations.of(storageClass, LocalPathClass.VOLUME_TYPE))
                .filter("local"::equalsIgnoreCase)
                .isPresent();
        String hostName = Optional.ofNullable(node.getMetadata().getLabels())
                .orElse(Map.of())
                .getOrDefault(HOST_NAME, node.getMetadata().getName());
        volume.editSpec()
                .withLocal(isLocal ? new LocalVolumeSource(null, place.path()) : null)
                .withHostPath(isLocal ? null : new HostPathVolumeSource(place.path(), "DirectoryOrCreate"))
                .withNewNodeAffinity()
                .withNewRequired()
                .addNewNodeSelectorTerm()
                .addNewMatchExpression()
                .withKey(HOST_NAME)
                .withOperator("In")
                .withValues(hostName)
                .endMatchExpression()
                .endNodeSelectorTerm()
                .endRequired()
                .endNodeAffinity()
                .endSpec();
    }

    /** Removes the selected node from the claim, so that the scheduler selects one again. */
    private void giveUp(PersistentVolumeClaim claim, String why) {
        events.warning(
                claim,
                "ProvisioningFailed",
                "failed to provision volume with StorageClass \"%s\": %s".formatted(VolumeMatch.className(claim), why));
        api.change(
                claim,
                live -> new PersistentVolumeClaimBuilder(live)
                        .editMetadata()
                        .removeFromAnnotations(VolumeAnnotations.SELECTED_NODE)
                        .endMetadata()
                        .build());
    }
}
