package io.kvorum.replicatedstorage;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.event.EventRecorder;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.replication.NodeStorage;
import io.kvorum.replication.ReplicatedVolume;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The caches and clients that this package's controllers share. Thread-safe. */
record StorageContext(
        ObjectApi api,
        EventRecorder events,
        Informer<PersistentVolume> volumes,
        Informer<PersistentVolumeClaim> claims,
        Informer<StorageClass> classes,
        Informer<Node> nodes,
        Informer<Pod> pods) {
    private static final String BY_CLAIM = "replicated-storage-claim";
    private static final String BY_KIND = "replicated-storage-kind";

    static StorageContext of(ObjectApi api, EventRecorder events, Informers informers) {
        var context = new StorageContext(
                api,
                events,
                informers.of(PersistentVolume.class),
                informers.of(PersistentVolumeClaim.class),
                informers.of(StorageClass.class),
                informers.of(Node.class),
                informers.of(Pod.class));
        context.pods.addIndex(
                BY_CLAIM,
                pod -> PodClaims.of(pod).stream()
                        .map(ObjectKey::toString)
                        .distinct()
                        .toList());
        context.volumes.addIndex(
                BY_KIND, volume -> PersistentVolumes.isReplicated(volume) ? List.of(BY_KIND) : List.of());
        context.claims.addIndex(BY_KIND, claim -> VolumeMatch.hasVolume(claim) ? List.of() : List.of(BY_KIND));
        return context;
    }

    List<PersistentVolume> replicated() {
        return volumes.byIndex(BY_KIND, BY_KIND);
    }

    List<PersistentVolumeClaim> pendingClaims() {
        return claims.byIndex(BY_KIND, BY_KIND).stream().filter(this::isPending).toList();
    }

    boolean isPending(PersistentVolumeClaim claim) {
        return !VolumeMatch.hasVolume(claim)
                && claim.getMetadata().getDeletionTimestamp() == null
                && replicatedClass(VolumeMatch.className(claim)).isPresent();
    }

    Optional<StorageClass> replicatedClass(@Nullable String name) {
        return Optional.ofNullable(name)
                .flatMap(found -> classes.find(ObjectKey.ofCluster(found)))
                .filter(found -> ReplicatedVolume.PROVISIONER.equals(found.getProvisioner()));
    }

    ClassSettings settingsOf(PersistentVolume volume) {
        return replicatedClass(volume.getSpec().getStorageClassName())
                .flatMap(ClassSettings::ifValid)
                .orElseGet(() -> ClassSettings.of(ClassSettings.standardClass()));
    }

    Optional<PersistentVolumeClaim> claimOf(PersistentVolume volume) {
        return VolumeMatch.claimKey(volume)
                .flatMap(claims::find)
                .filter(claim -> VolumeMatch.isFor(volume, claim)
                        && volume.getMetadata().getName().equals(claim.getSpec().getVolumeName()));
    }

    List<Pod> podsOf(ObjectKey claim) {
        return pods.byIndex(BY_CLAIM, claim.toString());
    }

    Optional<Node> node(String name) {
        return nodes.find(ObjectKey.ofCluster(name));
    }

    static Optional<NodeStorage> storageOf(Node node) {
        return VolumeAnnotations.of(node, NodeStorage.ANNOTATION).flatMap(NodeStorage::parse);
    }

    static boolean hasController(Pod pod) {
        return pod.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> Boolean.TRUE.equals(owner.getController()));
    }
}
