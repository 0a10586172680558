package io.kvorum.scheduler.placement;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSpec;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSIStorageCapacity;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeState;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.DevicesView;
import io.kvorum.scheduler.state.NodeInfo;
import io.kvorum.scheduler.state.PodInfo;
import io.kvorum.scheduler.state.Volumes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs the scheduler's filters on a snapshot of the cluster, with hypothetical changes. Each change costs time in proportion to the pods
 * that it affects. Preemption, scheduler profiles and the allocation of devices are not simulated. Deterministic and not thread-safe.
 */
public final class WhatIf {
    /** A new, unscheduled pod like an existing one. */
    public static final class Replacement {
        private final PodInfo info;
        private final RequiredImages images;

        private Replacement(PodInfo info) {
            this.info = info;
            this.images = new RequiredImages(info.pod());
        }
    }

    private static final List<Class<? extends HasMetadata>> KINDS = List.of(
            Node.class,
            Namespace.class,
            StorageClass.class,
            CSINode.class,
            CSIDriver.class,
            CSIStorageCapacity.class,
            PersistentVolume.class,
            PersistentVolumeClaim.class,
            Pod.class);

    private static final List<Taint> UNREACHABLE = Stream.of("NoSchedule", "NoExecute")
            .map(effect -> new Taint(effect, "node.kubernetes.io/unreachable", null, null))
            .toList();

    private final ClusterState state = new ClusterState(() -> DevicesView.NONE, new ClusterState.Observer() {});
    private int replacements;

    private WhatIf() {}

    /** Requests the informers, so call it before they start. The result takes a snapshot of them, and is thread-safe. */
    public static Supplier<WhatIf> reader(Informers informers) {
        List<Informer<? extends HasMetadata>> sources = new ArrayList<>();
        KINDS.forEach(kind -> sources.add(informers.of(kind)));
        return () -> {
            WhatIf snapshot = new WhatIf();
            sources.forEach(source -> source.all().forEach(snapshot::add));
            return snapshot;
        };
    }

    /** Ignores the kinds that the filters do not read. */
    public static WhatIf of(Collection<? extends HasMetadata> objects) {
        WhatIf snapshot = new WhatIf();
        objects.forEach(snapshot::add);
        return snapshot;
    }

    /** The new pod gets new generic ephemeral volumes, which are assumed to be available on every node. */
    public Replacement replacementOf(Pod pod) {
        Pod copy = copy(pod, "replacement-" + replacements++);
        if (pod.getSpec().getVolumes().stream().anyMatch(volume -> volume.getEphemeral() != null)) {
            copy.setSpec(pod.getSpec()
                    .edit()
                    .removeMatchingFromVolumes(VolumeBuilder::hasEphemeral)
                    .build());
            return new Replacement(PodInfo.of(copy));
        }
        return new Replacement(state.placed(pod.getMetadata().getUid())
                .map(placed -> placed.sharedWith(copy))
                .orElseGet(() -> PodInfo.of(copy)));
    }

    /** Returns up to {@code limit} of the allowed nodes that pass all filters. */
    public List<String> nodesFor(Replacement pod, Predicate<String> allowed, int limit) {
        if (obstacle(pod.info).isPresent()) {
            return List.of();
        }
        NodeInfo[] nodes = state.nodes().inOrder();
        Filters filters = new Filters(pod.info, state);
        List<String> found = new ArrayList<>();
        for (int index = 0; index < nodes.length && found.size() < limit; index++) {
            if (allowed.test(nodes[index].name())
                    && filters.reasonsAgainst(nodes[index]).isEmpty()) {
                found.add(nodes[index].name());
            }
        }
        return found;
    }

    /** Returns the reasons why no node can take the pod, or else a node that can. */
    public Placement whyNot(Replacement pod) {
        return obstacle(pod.info)
                .<Placement>map(obstacle -> new Placement.Blocked(state.nodes().size(), obstacle))
                .orElseGet(() -> new NodeChooser(state, new Random(0)).choose(pod.info, List.of(), Scoring.DEFAULT));
    }

    /** Returns true if the node can start the pod without a registry and without another node. */
    public boolean hasImages(Replacement pod, String node) {
        return state.nodes().find(node).filter(pod.images::areOn).isPresent();
    }

    /** Returns true if preferred affinities or PreferNoSchedule taints rank the first node above the second one. */
    public boolean prefers(Replacement pod, String first, String second) {
        NodeInfo[] pair = Stream.of(first, second)
                .flatMap(name -> state.nodes().find(name).stream())
                .toArray(NodeInfo[]::new);
        long[] scores = new Scores(Scoring.PREFERENCES)
                .of(pod.info, List.of(), pair, new PodAffinities(pod.info, state), state);
        return scores.length == 2 && scores[0] > scores[1];
    }

    /**
     * Evaluates the body as the scheduler sees an outage. The node is tainted but remains a topology domain. The evicted pods are
     * terminating, so they still hold their disks and repel other pods.
     */
    public <T> T withFailed(String node, List<Pod> evicted, Supplier<T> body) {
        Optional<Node> original = state.nodes().find(node).map(NodeInfo::node);
        List<PodInfo> pods = placed(evicted);
        original.map(WhatIf::unreachable).ifPresent(state::put);
        for (PodInfo pod : pods) {
            Pod terminating = copy(pod.pod(), pod.uid());
            terminating.getMetadata().setDeletionTimestamp(Instant.EPOCH.toString());
            state.put(pod.sharedWith(terminating));
        }
        try {
            return body.get();
        } finally {
            pods.forEach(state::put);
            original.ifPresent(state::put);
        }
    }

    /** Evaluates the body as if these pods were on the node, whether they fit or not. */
    public <T> T with(List<Replacement> pods, String node, Supplier<T> body) {
        pods.forEach(pod -> place(pod, node));
        try {
            return body.get();
        } finally {
            pods.forEach(pod -> state.remove(pod.info.uid()));
        }
    }

    /** Evaluates the body as if these pods were gone. */
    public <T> T without(List<Pod> gone, Supplier<T> body) {
        List<PodInfo> pods = placed(gone);
        pods.forEach(pod -> state.remove(pod.uid()));
        try {
            return body.get();
        } finally {
            pods.forEach(state::put);
        }
    }

    /** Adds the pod to the node for all later questions. */
    public void place(Replacement pod, String node) {
        state.assume(pod.info, node);
    }

    private void add(HasMetadata object) {
        String name = object.getMetadata().getName();
        Volumes volumes = state.volumes();
        switch (object) {
            case Pod pod -> state.put(PodInfo.of(pod));
            case Node node when !NodeState.isMissingSinceRestore(node) -> state.put(node);
            case Namespace namespace ->
                state.putNamespace(
                        name, Objects.requireNonNullElse(namespace.getMetadata().getLabels(), Map.of()));
            case PersistentVolumeClaim claim -> volumes.putClaim(ObjectKey.of(claim), claim);
            case PersistentVolume volume -> volumes.putVolume(name, volume);
            case StorageClass storageClass -> volumes.putClass(name, storageClass);
            case CSINode drivers -> volumes.putDrivers(name, drivers);
            case CSIDriver driver -> volumes.storage().putDriver(name, driver);
            case CSIStorageCapacity capacity -> volumes.storage().putCapacity(ObjectKey.of(capacity), capacity);
            default -> {}
        }
    }

    private Optional<String> obstacle(PodInfo pod) {
        return pod.pod().getSpec().getResourceClaims().isEmpty()
                ? VolumeFilters.obstacle(pod, state)
                : Optional.of("the allocation of its ResourceClaims cannot be predicted");
    }

    private List<PodInfo> placed(List<Pod> pods) {
        return pods.stream()
                .flatMap(pod -> state.placed(pod.getMetadata().getUid()).stream())
                .toList();
    }

    /** Returns a pod that shares the spec and the metadata that the filters read. */
    private static Pod copy(Pod pod, String uid) {
        ObjectMeta metadata = new ObjectMeta();
        metadata.setNamespace(pod.getMetadata().getNamespace());
        metadata.setName(pod.getMetadata().getName());
        metadata.setLabels(pod.getMetadata().getLabels());
        metadata.setUid(uid);
        return new Pod(pod.getApiVersion(), pod.getKind(), metadata, pod.getSpec(), null);
    }

    private static Node unreachable(Node node) {
        NodeSpec spec = new NodeSpec();
        spec.setTaints(new ArrayList<>(UNREACHABLE));
        if (node.getSpec() != null) {
            spec.getTaints().addAll(node.getSpec().getTaints());
            spec.setUnschedulable(node.getSpec().getUnschedulable());
        }
        NodeStatus status = new NodeStatus();
        if (node.getStatus() != null) {
            status.setAllocatable(node.getStatus().getAllocatable());
        }
        return new Node(node.getApiVersion(), node.getKind(), node.getMetadata(), spec, status);
    }
}
