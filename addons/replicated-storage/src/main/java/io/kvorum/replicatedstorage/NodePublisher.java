package io.kvorum.replicatedstorage;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacityBuilder;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.reconcile.Result;
import io.kvorum.client.volume.VolumeAnnotations;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.model.Sha256;
import io.kvorum.replication.NodeStorage;
import io.kvorum.replication.ReplicatedVolume;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Tells the nodes that their volumes have changed, and the scheduler where new ones fit. Writes nothing in a cluster without such claims. One thread. */
record NodePublisher(StorageContext context, Informer<CSIStorageCapacity> capacities) {
    private static final String NAMESPACE = "kube-system";
    private static final String HOST_NAME = "kubernetes.io/hostname";

    Result publish() {
        List<PersistentVolume> volumes = context.replicated();
        List<PersistentVolumeClaim> pending = context.pendingClaims();
        Map<String, SortedSet<String>> states = new HashMap<>();
        volumes.stream()
                .flatMap(volume -> PersistentVolumes.read(volume).stream())
                .forEach(volume -> volume.record()
                        .allCopies()
                        .forEach(copy -> states.computeIfAbsent(copy.node(), _ -> new TreeSet<>())
                                .add(copy.id() + volume.record() + volume.spec())));
        for (Node node : context.nodes().all()) {
            String state = String.valueOf(states.get(node.getMetadata().getName()));
            annotate(
                    node,
                    volumes.isEmpty() && pending.isEmpty()
                            ? null
                            : Sha256.hex(state).substring(0, 16));
        }
        publishCapacities(volumes, pending);
        return Result.done();
    }

    private void annotate(Node node, @Nullable String checksum) {
        if (!VolumeAnnotations.of(node, NodeStorage.CHECKSUM).equals(Optional.ofNullable(checksum))) {
            ObjectNode patch = Json.object();
            patch.withObject("/metadata/annotations").put(NodeStorage.CHECKSUM, checksum);
            context.api().mergePatch(Node.class, ObjectKey.of(node), patch.toString());
        }
    }

    /** The objects exist only while a claim of their class is pending. */
    private void publishCapacities(List<PersistentVolume> volumes, List<PersistentVolumeClaim> pending) {
        Map<String, CSIStorageCapacity> wanted = new TreeMap<>();
        pending.stream()
                .map(VolumeMatch::className)
                .distinct()
                .flatMap(name -> context.replicatedClass(name).flatMap(ClassSettings::ifValid).stream())
                .forEach(settings -> {
                    var placement = new CopyPlacement(context, settings, volumes);
                    long largest = placement.largestVolumeBytes();
                    for (Node node : context.nodes().all()) {
                        long bytes = Math.min(
                                largest, placement.freeBytes(node.getMetadata().getName()));
                        if (bytes > 0) {
                            CSIStorageCapacity capacity = capacity(settings.name(), node, bytes);
                            wanted.put(capacity.getMetadata().getName(), capacity);
                        }
                    }
                });
        for (CSIStorageCapacity existing : capacities.inNamespace(NAMESPACE)) {
            CSIStorageCapacity next = wanted.remove(existing.getMetadata().getName());
            if (next == null && existing.getMetadata().getLabels().containsKey(ReplicatedVolume.PROVISIONER)) {
                context.api().delete(existing, ObjectApi.Dependents.BACKGROUND);
            } else if (next != null && !next.getCapacity().equals(existing.getCapacity())) {
                context.api()
                        .change(
                                existing,
                                live -> new CSIStorageCapacityBuilder(live)
                                        .withCapacity(next.getCapacity())
                                        .build());
            }
        }
        wanted.values().forEach(context.api()::createIfAbsent);
    }

    private static CSIStorageCapacity capacity(String storageClass, Node node, long bytes) {
        String host = node.getMetadata().getLabels().getOrDefault(HOST_NAME, "");
        return new CSIStorageCapacityBuilder()
                .withNewMetadata()
                .withNamespace(NAMESPACE)
                .withName("replicated-" + Sha256.hex(storageClass + "/" + host).substring(0, 16))
                .addToLabels(ReplicatedVolume.PROVISIONER, "true")
                .endMetadata()
                .withStorageClassName(storageClass)
                .withNewNodeTopology()
                .addToMatchLabels(HOST_NAME, host)
                .endNodeTopology()
                .withCapacity(new Quantity(Long.toString(bytes)))
                .build();
    }
}
