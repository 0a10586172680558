package io.kvorum.client.failover;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.failover.StayReason.Kind;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeSelectors;
import io.kvorum.client.objects.Tolerations;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which pods stay with a failed node. The results depend only on the pod and on the objects that it reads. Thread-safe.
 *
 * @param defaultSeconds the tolerations that the cluster gives to pods without one; empty if they expire for every pod, as upstream
 */
public record FailoverRules(Lookup objects, Supplier<List<Node>> nodes, Set<Long> defaultSeconds) {
    public static final String UNREACHABLE = "node.kubernetes.io/unreachable";

    private static final long UPSTREAM_SECONDS = 300;
    /** The time in which the servers confirm an outage. */
    private static final long CONFIRMATION_SECONDS = 5;

    /** Finds claims, volumes, CSIDrivers and ReplicaSets. */
    public interface Lookup {
        <T extends HasMetadata> Optional<T> find(Class<T> kind, ObjectKey key);
    }

    public FailoverRules {
        defaultSeconds = Set.copyOf(defaultSeconds);
    }

    public FailoverRules(Lookup objects, Supplier<List<Node>> nodes) {
        this(objects, nodes, Set.of(UPSTREAM_SECONDS));
    }

    /** Call it before the informers start. */
    public static FailoverRules of(Informers informers) {
        Map<Class<?>, Informer<?>> byKind = Stream.of(
                        PersistentVolumeClaim.class, PersistentVolume.class, CSIDriver.class, ReplicaSet.class)
                .collect(Collectors.toMap(kind -> kind, informers::of));
        return new FailoverRules(
                new Lookup() {
                    @Override
                    public <T extends HasMetadata> Optional<T> find(Class<T> kind, ObjectKey key) {
                        return Optional.ofNullable(byKind.get(kind))
                                .flatMap(informer -> informer.find(key))
                                .map(kind::cast);
                    }
                },
                informers.of(Node.class)::all);
    }

    /** @param objects the nodes, and the objects of a {@link Lookup} */
    public static FailoverRules of(List<? extends HasMetadata> objects) {
        Map<List<Object>, HasMetadata> byKey = new HashMap<>();
        objects.forEach(object -> byKey.put(List.of(object.getClass(), ObjectKey.of(object)), object));
        List<Node> nodes = objects.stream()
                .filter(Node.class::isInstance)
                .map(Node.class::cast)
                .toList();
        return new FailoverRules(
                new Lookup() {
                    @Override
                    public <T extends HasMetadata> Optional<T> find(Class<T> kind, ObjectKey key) {
                        return Optional.ofNullable(kind.cast(byKey.get(List.of(kind, key))));
                    }
                },
                () -> nodes);
    }

    public FailoverRules withDefaultSeconds(Set<Long> seconds) {
        return new FailoverRules(objects, nodes, seconds);
    }

    /** Returns empty if the pod is replaced within seconds after its node has failed, provided that another node accepts it. */
    public Optional<StayReason> reasonToStay(Pod pod) {
        String controller = controllerOf(pod).map(OwnerReference::getKind).orElse("");
        if (controller.equals("DaemonSet") || controller.equals("Node")) {
            return reason(Kind.NODE_AGENT, "it belongs to its node");
        }
        PodStorage storage = storageOf(pod);
        Optional<StayReason> ofVolume = storage.reasons().stream()
                .filter(reason -> !reason.kind().endangersData() || !hasOwnLimit(pod, UNREACHABLE))
                .findFirst();
        if (ofVolume.filter(reason -> reason.kind() == Kind.LOCAL_VOLUME).isPresent()) {
            return ofVolume;
        }
        if (controller.isEmpty()) {
            return reason(Kind.NO_CONTROLLER, "no controller replaces it");
        }
        if (isPinned(pod)) {
            return reason(Kind.PINNED, "its nodeName, node selector or affinity allows no other node");
        }
        if (storage.hasReplicatedVolume()) {
            return reasonToHold(pod, UNREACHABLE); // Otherwise the volume's controller deletes the pod.
        }
        return ofVolume.or(() -> controller.equals("StatefulSet")
                ? reason(Kind.STATEFUL_SET, "its StatefulSet waits until the node confirms that the pod has stopped")
                : ofToleration(pod));
    }

    /** Returns the reason why the pod's volumes tie it to its node, regardless of its tolerations. */
    public Optional<StayReason> volumeReason(Pod pod) {
        return storageOf(pod).reasons().stream().findFirst();
    }

    /** Returns the reason why the pod should outlast its default toleration of a failed node's taint. */
    public Optional<StayReason> reasonToHold(Pod pod, String taint) {
        return storageOf(pod).reasons().stream()
                .filter(reason -> reason.kind().endangersData())
                .findFirst()
                .filter(_ -> !defaultSeconds.isEmpty() && !hasOwnLimit(pod, taint));
    }

    /**
     * Returns true if a confirmed outage ends the pod's toleration. An eviction would not start the replacement of a StatefulSet's pod, even
     * if its volume can move.
     */
    public boolean isEvictedEarly(Pod pod) {
        return toleration(pod, UNREACHABLE)
                        .map(Toleration::getTolerationSeconds)
                        .filter(seconds -> seconds == UPSTREAM_SECONDS || seconds == CONFIRMATION_SECONDS)
                        .isPresent()
                && controllerOf(pod)
                        .filter(owner -> owner.getKind().equals("StatefulSet"))
                        .isEmpty()
                && reasonToStay(pod).isEmpty();
    }

    private PodStorage storageOf(Pod pod) {
        return new PodStorage(
                pod, objects, selector -> hasOtherNode(pod, node -> NodeSelectors.matches(selector, node)));
    }

    private boolean isPinned(Pod pod) {
        Set<Map.Entry<String, String>> labels = pod.getSpec().getNodeSelector().entrySet();
        Optional<NodeSelector> affinity = Optional.ofNullable(pod.getSpec().getAffinity())
                .map(Affinity::getNodeAffinity)
                .map(NodeAffinity::getRequiredDuringSchedulingIgnoredDuringExecution);
        Predicate<Node> isAllowed =
                node -> node.getMetadata().getLabels().entrySet().containsAll(labels)
                        && affinity.map(selector -> NodeSelectors.matches(selector, node))
                                .orElse(true);
        return hasNodeNameInTemplate(pod)
                || ((!labels.isEmpty() || affinity.isPresent()) && !hasOtherNode(pod, isAllowed));
    }

    private boolean hasNodeNameInTemplate(Pod pod) {
        return controllerOf(pod)
                .filter(owner -> owner.getKind().equals("ReplicaSet") && owner.getName() != null)
                .flatMap(owner -> objects.find(
                        ReplicaSet.class, new ObjectKey(pod.getMetadata().getNamespace(), owner.getName())))
                .map(set -> set.getSpec().getTemplate())
                .map(template -> template.getSpec())
                .map(spec -> spec.getNodeName())
                .filter(name -> name.equals(pod.getSpec().getNodeName()))
                .isPresent();
    }

    private boolean hasOtherNode(Pod pod, Predicate<Node> condition) {
        return nodes.get().stream()
                .filter(node ->
                        !node.getMetadata().getName().equals(pod.getSpec().getNodeName()))
                .anyMatch(condition);
    }

    private boolean hasOwnLimit(Pod pod, String taint) {
        return toleration(pod, taint)
                .map(Toleration::getTolerationSeconds)
                .filter(seconds -> seconds != UPSTREAM_SECONDS && !defaultSeconds.contains(seconds))
                .isPresent();
    }

    private static Optional<StayReason> ofToleration(Pod pod) {
        return toleration(pod, UNREACHABLE).flatMap(toleration -> {
            Long seconds = toleration.getTolerationSeconds();
            if (seconds == null) {
                return reason(Kind.TOLERATION, "it tolerates an unreachable node without a limit");
            }
            return seconds == UPSTREAM_SECONDS || seconds <= CONFIRMATION_SECONDS
                    ? Optional.empty()
                    : reason(Kind.TOLERATION, "it tolerates an unreachable node for %d s".formatted(seconds));
        });
    }

    /** The first matching toleration applies. */
    private static Optional<Toleration> toleration(Pod pod, String key) {
        var taint = new Taint("NoExecute", key, null, null);
        return pod.getSpec().getTolerations().stream()
                .filter(toleration -> Tolerations.tolerates(toleration, taint))
                .findFirst();
    }

    private static Optional<OwnerReference> controllerOf(Pod pod) {
        return pod.getMetadata().getOwnerReferences().stream()
                .filter(owner -> Boolean.TRUE.equals(owner.getController()))
                .findFirst();
    }

    private static Optional<StayReason> reason(Kind kind, String cause) {
        return Optional.of(new StayReason(kind, cause));
    }
}
