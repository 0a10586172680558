package io.kvorum.controllers.nodelifecycle;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeSelectors;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the claims that tie a pod to its node. Reads claims, volumes and nodes. Thread-safe. */
final class LocalVolumes {
    private final Informer<PersistentVolumeClaim> claims;
    private final Informer<PersistentVolume> volumes;
    private final Informer<Node> nodes;

    LocalVolumes(Informers informers) {
        this.claims = informers.of(PersistentVolumeClaim.class);
        this.volumes = informers.of(PersistentVolume.class);
        this.nodes = informers.of(Node.class);
    }

    /** Returns the name of the pod's first claim whose volume no other node can use. */
    Optional<String> claimOf(Pod pod) {
        return pod.getSpec().getVolumes().stream()
                .flatMap(volume -> Stream.ofNullable(volume.getPersistentVolumeClaim()))
                .map(source -> new ObjectKey(pod.getMetadata().getNamespace(), source.getClaimName()))
                .filter(claim -> affinity(claim)
                        .filter(selector -> !matchesOtherNode(selector, pod))
                        .isPresent())
                .map(ObjectKey::name)
                .findFirst();
    }

    private Optional<NodeSelector> affinity(ObjectKey claim) {
        return claims.find(claim)
                .map(found -> found.getSpec().getVolumeName())
                .flatMap(name -> volumes.find(ObjectKey.ofCluster(name)))
                .map(volume -> volume.getSpec().getNodeAffinity())
                .map(VolumeNodeAffinity::getRequired);
    }

    private boolean matchesOtherNode(NodeSelector selector, Pod pod) {
        return nodes.all().stream()
                .filter(node ->
                        !node.getMetadata().getName().equals(pod.getSpec().getNodeName()))
                .anyMatch(node -> NodeSelectors.matches(selector, node));
    }
}
