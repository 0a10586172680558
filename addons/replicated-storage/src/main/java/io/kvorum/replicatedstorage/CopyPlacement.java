package io.kvorum.replicatedstorage;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.NodeSelectors;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.Tolerations;
import io.kvorum.client.volume.PodClaims;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.replication.Copy;
import io.kvorum.replication.NodeStorage;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeSpec;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Selects the nodes for new copies of one class, from one view of the volumes. Not thread-safe. */
final class CopyPlacement {
    private static final int MAX_REASONS = 3;

    private final StorageContext context;
    private final ClassSettings settings;
    private final Map<ObjectKey, ReplicatedVolume> byClaim = new HashMap<>();
    private final Set<Integer> numbers = new HashSet<>();
    private final SortedMap<String, Long> freeBytes = new TreeMap<>();

    /** The part of the free bytes that a node gets only by erasing kept data. */
    private final Map<String, Long> keptBytes = new HashMap<>();

    CopyPlacement(StorageContext context, ClassSettings settings, List<PersistentVolume> volumes) {
        this.context = context;
        this.settings = settings;
        for (Node node : context.nodes().all()) {
            if (obstacle(node).isEmpty()) {
                StorageContext.storageOf(node).ifPresent(storage -> {
                    freeBytes.put(node.getMetadata().getName(), storage.free(settings.volumeGroup()));
                    keptBytes.put(node.getMetadata().getName(), storage.kept(settings.volumeGroup()));
                });
            }
        }
        for (PersistentVolume object : volumes) {
            PersistentVolumes.read(object).ifPresent(volume -> {
                VolumeMatch.claimKey(object).ifPresent(claim -> byClaim.put(claim, volume));
                numbers.add(volume.spec().storage().number());
                reserveSpace(volume);
            });
        }
    }

    private void reserveSpace(ReplicatedVolume volume) {
        Stream.concat(volume.record().copies().stream(), volume.spec().replacementFor(volume.record()).stream())
                .filter(copy -> copy.state() == Copy.State.NEW
                        && volume.spec().storage().volumeGroup().equals(settings.volumeGroup()))
                .forEach(copy -> freeBytes.computeIfPresent(
                        copy.node(),
                        (_, free) -> Math.max(0, free - volume.spec().sizeBytes())));
    }

    long freeBytes(String node) {
        return freeBytes.getOrDefault(node, 0L);
    }

    /** Returns the size of the largest volume that fits on two nodes. */
    long largestVolumeBytes() {
        return freeBytes.values().stream()
                .sorted(Comparator.reverseOrder())
                .skip(1)
                .findFirst()
                .orElse(0L);
    }

    int freeNumber() {
        return IntStream.rangeClosed(VolumeSpec.Storage.FIRST_PORT, VolumeSpec.Storage.LAST_PORT)
                .filter(number -> !numbers.contains(number))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the cluster has the maximum of %d replicated volumes".formatted(numbers.size())));
    }

    /** Prefers a node to which the pods can move: one with copies of their other volumes, then one that accepts them, and then the one with most unused space. */
    Optional<String> select(long bytes, List<Pod> pods, Collection<String> excluded) {
        Set<String> withSiblings = pods.stream()
                .flatMap(pod -> PodClaims.of(pod).stream())
                .flatMap(claim -> Stream.ofNullable(byClaim.get(claim)))
                .flatMap(volume -> Stream.concat(
                        volume.record().copies().stream(), volume.spec().replacementFor(volume.record()).stream()))
                .map(Copy::node)
                .collect(Collectors.toSet());
        return freeBytes.keySet().stream()
                .filter(node -> freeBytes(node) >= bytes && !excluded.contains(node))
                .max(Comparator.<String, Boolean>comparing(withSiblings::contains)
                        .thenComparing(name -> context.node(name)
                                .filter(node -> pods.stream().allMatch(pod -> accepts(node, pod.getSpec())))
                                .isPresent())
                        .thenComparingLong(name -> freeBytes(name) - keptBytes.getOrDefault(name, 0L)));
    }

    /** Explains why nodes cannot take a copy. */
    String shortage(long bytes) {
        String place = settings.volumeGroup().isEmpty()
                ? "on an ext4 or XFS data directory"
                : "in the volume group " + settings.volumeGroup();
        SortedMap<String, SortedSet<String>> nodesByReason = new TreeMap<>();
        for (Node node : context.nodes().all()) {
            String name = node.getMetadata().getName();
            if (freeBytes(name) < bytes) {
                nodesByReason
                        .computeIfAbsent(
                                obstacle(node)
                                        .orElse("less than %d MiB are available %s".formatted(bytes >> 20, place)),
                                _ -> new TreeSet<>())
                        .add(name);
            }
        }
        return "a replicated volume needs two nodes"
                + nodesByReason.entrySet().stream()
                        .limit(MAX_REASONS)
                        .map(reason -> "; %s: %s"
                                .formatted(
                                        reason.getValue().stream()
                                                .limit(MAX_REASONS)
                                                .collect(Collectors.joining(", ")),
                                        reason.getKey()))
                        .collect(Collectors.joining());
    }

    private Optional<String> obstacle(Node node) {
        if (!VolumeMatch.isInTopology(
                settings.storageClass(), node.getMetadata().getLabels())) {
            return Optional.of("not in allowedTopologies");
        }
        return Optional.of(
                        NodeState.isReady(node)
                                ? StorageContext.storageOf(node)
                                        .map(NodeStorage::problem)
                                        .orElse("no storage reported yet")
                                : "not Ready")
                .filter(text -> !text.isEmpty());
    }

    private static boolean accepts(Node node, PodSpec pod) {
        return node.getMetadata()
                        .getLabels()
                        .entrySet()
                        .containsAll(pod.getNodeSelector().entrySet())
                && node.getSpec().getTaints().stream()
                        .allMatch(taint -> taint.getEffect().equals("PreferNoSchedule")
                                || Tolerations.tolerate(pod.getTolerations(), taint))
                && Optional.ofNullable(pod.getAffinity())
                        .map(Affinity::getNodeAffinity)
                        .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution)
                        .map(selector -> NodeSelectors.matches(selector, node))
                        .orElse(true);
    }
}
