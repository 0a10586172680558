package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.CSIPersistentVolumeSource;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.ISCSIPersistentVolumeSource;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodAffinity;
import io.fabric8.kubernetes.api.model.PodAffinityTerm;
import io.fabric8.kubernetes.api.model.PodAntiAffinity;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.VolumeNodeAffinity;
import io.fabric8.kubernetes.api.model.VolumeResourceRequirements;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.Nodes;
import io.kvorum.scheduler.state.PodInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A small cluster that changes at random. It keeps the plain objects, from which a state can be built again. */
final class RandomCluster {
    static final List<String> TOPOLOGY_KEYS = List.of("kubernetes.io/hostname", Nodes.ZONE);

    private static final List<String> NODES = List.of("a", "b", "c", "d", "e");
    private static final List<String> NAMESPACES = List.of("default", "other");
    private static final List<String> VALUES = List.of("x", "y");
    private static final List<String> CLAIMS = List.of("c0", "c1", "c2");
    private static final List<String> VOLUMES = List.of("v0", "v1", "v2", "v3");
    private static final List<String> CLASSES = List.of("local", "csi");

    final Map<String, Node> nodes = new TreeMap<>();
    final Map<String, Pod> pods = new TreeMap<>();
    final Map<String, Map<String, String>> namespaces = new TreeMap<>();
    final Map<ObjectKey, PersistentVolumeClaim> claims = new TreeMap<>();
    final Map<String, PersistentVolume> volumes = new TreeMap<>();
    final Map<String, StorageClass> classes = new TreeMap<>();
    final Map<String, CSINode> drivers = new TreeMap<>();

    private final Random random;
    private int podNumber;

    RandomCluster(long seed) {
        this.random = new Random(seed);
    }

    ClusterState fromScratch() {
        ClusterState state = Sample.cluster();
        namespaces.forEach(state::putNamespace);
        classes.forEach(state.volumes()::putClass);
        drivers.forEach(state.volumes()::putDrivers);
        volumes.forEach(state.volumes()::putVolume);
        claims.forEach(state.volumes()::putClaim);
        nodes.values().forEach(state::put);
        pods.values().forEach(pod -> state.put(PodInfo.of(pod)));
        return state;
    }

    /** Changes one object, here and in the state. */
    void change(ClusterState state) {
        switch (random.nextInt(16)) {
            case 0, 1, 2 ->
                put(nodes, any(NODES), this::node, (name, node) -> {
                    if (node == null) {
                        state.removeNode(name);
                    } else {
                        state.put(node);
                    }
                });
            case 3 ->
                put(
                        namespaces,
                        any(NAMESPACES),
                        _ -> Map.of("team", any(VALUES)),
                        (name, labels) -> state.putNamespace(name, labels == null ? Map.of() : labels));
            case 4, 5 -> put(claims, new ObjectKey("default", any(CLAIMS)), this::claim, state.volumes()::putClaim);
            case 6, 7 -> put(volumes, any(VOLUMES), this::volume, state.volumes()::putVolume);
            case 8 ->
                put(
                        classes,
                        any(CLASSES),
                        name -> VolumePlacementTest.storageClass(
                                name, any(List.of("kubernetes.io/no-provisioner", "csi"))),
                        state.volumes()::putClass);
            case 9 -> put(drivers, any(NODES), this::drivers, state.volumes()::putDrivers);
            default ->
                put(pods, "p" + random.nextInt(14), this::placedPod, (uid, pod) -> {
                    if (pod == null) {
                        state.remove(uid);
                    } else {
                        state.put(PodInfo.of(pod));
                    }
                });
        }
    }

    private <K, V> void put(Map<K, V> all, K key, Function<K, V> generator, BiConsumer<K, V> state) {
        state.accept(key, all.compute(key, (_, _) -> oneIn(6) ? null : generator.apply(key)));
    }

    private Node node(String name) {
        Node node = Sample.node(name, any(List.of("1", "4")), "8Gi");
        if (!oneIn(5)) {
            node.getMetadata().setLabels(Map.of("kubernetes.io/hostname", name, Nodes.ZONE, any(VALUES)));
        }
        if (oneIn(4)) {
            node.getSpec()
                    .setTaints(
                            List.of(new Taint(any(List.of("NoSchedule", "PreferNoSchedule")), "special", null, null)));
        }
        return node;
    }

    /** An existing pod changes only where the API allows it. */
    private Pod placedPod(String uid) {
        Pod before = pods.get(uid);
        Pod pod = before == null ? pendingPod() : before.edit().build();
        pod.getMetadata().setUid(uid);
        pod.getMetadata().setLabels(labels());
        pod.getMetadata().setDeletionTimestamp(oneIn(8) ? "2026-01-01T00:00:00Z" : null);
        pod.getStatus().setNominatedNodeName(any(NODES));
        if (!PodState.isScheduled(pod) && !oneIn(5)) {
            pod.getSpec().setNodeName(any(NODES));
        }
        return pod;
    }

    Pod pendingPod() {
        Pod pod = Sample.pod("pod-" + podNumber++, any(List.of("100m", "0.5", "1")));
        pod.getMetadata().setNamespace(oneIn(4) ? "other" : "default");
        pod.getMetadata().setLabels(labels());
        pod.setStatus(new PodStatus());
        pod.getStatus().setStartTime(Instant.ofEpochSecond(podNumber).toString());
        PodSpec spec = pod.getSpec();
        spec.setPriority(random.nextInt(3));
        spec.setNodeSelector(oneIn(6) ? Map.of(Nodes.ZONE, any(VALUES)) : Map.of());
        spec.setTolerations(some(2, () -> new Toleration(null, "special", "Exists", null, null)));
        spec.setTopologySpreadConstraints(some(2, this::constraint));
        spec.setAffinity(new Affinity(
                oneIn(8) ? new NodeAffinity(List.of(), nodeSelector()) : null,
                new PodAffinity(some(5, this::weightedTerm), some(6, this::term)),
                new PodAntiAffinity(some(5, this::weightedTerm), some(6, this::term))));
        spec.setVolumes(some(
                3,
                () -> VolumePlacementTest.using(any(CLAIMS))
                        .getSpec()
                        .getVolumes()
                        .getFirst()));
        spec.getContainers().getFirst().setPorts(some(8, () -> new ContainerPort(80, null, 80, null, null)));
        return pod;
    }

    private Map<String, String> labels() {
        return oneIn(2) ? Map.of("app", any(VALUES)) : Map.of("app", any(VALUES), "tier", any(VALUES));
    }

    private LabelSelector selector(String key) {
        return oneIn(2)
                ? new LabelSelector(List.of(), Map.of(key, any(VALUES)))
                : new LabelSelector(
                        some(
                                2,
                                () -> new LabelSelectorRequirement(
                                        key,
                                        any(List.of("In", "NotIn", "Exists", "DoesNotExist")),
                                        List.of(any(VALUES), any(VALUES)))),
                        Map.of());
    }

    private PodAffinityTerm term() {
        PodAffinityTerm term = new PodAffinityTerm();
        term.setTopologyKey(any(TOPOLOGY_KEYS));
        term.setLabelSelector(oneIn(12) ? null : selector("app"));
        term.setNamespaces(some(5, () -> any(NAMESPACES)));
        term.setNamespaceSelector(oneIn(4) ? selector("team") : null);
        term.setMatchLabelKeys(some(5, () -> "tier"));
        term.setMismatchLabelKeys(some(8, () -> "tier"));
        return term;
    }

    private WeightedPodAffinityTerm weightedTerm() {
        return new WeightedPodAffinityTerm(term(), 1 + random.nextInt(100));
    }

    private TopologySpreadConstraint constraint() {
        TopologySpreadConstraint constraint = new TopologySpreadConstraint();
        constraint.setTopologyKey(any(TOPOLOGY_KEYS));
        constraint.setLabelSelector(selector("app"));
        constraint.setMaxSkew(1);
        constraint.setMinDomains(oneIn(5) ? 3 : null);
        constraint.setWhenUnsatisfiable(any(List.of("DoNotSchedule", "ScheduleAnyway")));
        constraint.setNodeAffinityPolicy(any(List.of("Honor", "Ignore")));
        constraint.setNodeTaintsPolicy(any(List.of("Honor", "Ignore")));
        constraint.setMatchLabelKeys(some(5, () -> "tier"));
        return constraint;
    }

    private NodeSelector nodeSelector() {
        return new NodeSelector(oneIn(3) ? List.of(nodeTerm(), nodeTerm()) : List.of(nodeTerm()));
    }

    private NodeSelectorTerm nodeTerm() {
        String operator = oneIn(4) ? "NotIn" : "In";
        return switch (random.nextInt(3)) {
            case 0 ->
                new NodeSelectorTerm(
                        List.of(),
                        List.of(new NodeSelectorRequirement("metadata.name", operator, List.of(any(NODES)))));
            case 1 ->
                new NodeSelectorTerm(
                        List.of(new NodeSelectorRequirement(
                                "kubernetes.io/hostname", operator, List.of(any(NODES), any(NODES)))),
                        List.of());
            default ->
                new NodeSelectorTerm(
                        List.of(new NodeSelectorRequirement(Nodes.ZONE, operator, List.of(any(VALUES)))), List.of());
        };
    }

    private PersistentVolumeClaim claim(ObjectKey key) {
        PersistentVolumeClaim claim = VolumePlacementTest.claim(
                key.name(), oneIn(2) ? any(VOLUMES) : null, oneIn(6) ? "ReadWriteOncePod" : "ReadWriteOnce");
        claim.getSpec().setStorageClassName(any(CLASSES));
        claim.getSpec().setResources(new VolumeResourceRequirements(Map.of(), size()));
        return claim;
    }

    private PersistentVolume volume(String name) {
        PersistentVolume volume = VolumePlacementTest.volumeOn(name, "a");
        var spec = volume.getSpec();
        spec.setNodeAffinity(oneIn(2) ? new VolumeNodeAffinity(nodeSelector()) : null);
        spec.setStorageClassName(any(CLASSES));
        spec.setCapacity(size());
        spec.setAccessModes(List.of(oneIn(5) ? "ReadWriteMany" : "ReadWriteOnce"));
        spec.setClaimRef(oneIn(6) ? new ObjectReference(null, null, null, any(CLAIMS), "default", null, null) : null);
        if (oneIn(2)) {
            spec.setCsi(new CSIPersistentVolumeSource());
            spec.getCsi().setDriver("csi");
        } else {
            spec.setIscsi(new ISCSIPersistentVolumeSource());
            spec.getIscsi().setIqn(any(VALUES));
            spec.getIscsi().setReadOnly(oneIn(3));
        }
        return volume;
    }

    private CSINode drivers(String node) {
        return new CSINodeBuilder()
                .withNewMetadata()
                .withName(node)
                .endMetadata()
                .withNewSpec()
                .addNewDriver()
                .withName("csi")
                .withNewAllocatable(random.nextInt(3))
                .endDriver()
                .endSpec()
                .build();
    }

    private Map<String, Quantity> size() {
        return Map.of("storage", new Quantity(any(List.of("1Gi", "2Gi"))));
    }

    /** Returns no item, or with a chance of one in {@code odds} one or two. */
    private <T> List<T> some(int odds, Supplier<T> item) {
        return Stream.generate(item)
                .limit(oneIn(odds) ? 1 + random.nextInt(2) : 0)
                .toList();
    }

    private boolean oneIn(int odds) {
        return random.nextInt(odds) == 0;
    }

    private String any(List<String> values) {
        return values.get(random.nextInt(values.size()));
    }
}
