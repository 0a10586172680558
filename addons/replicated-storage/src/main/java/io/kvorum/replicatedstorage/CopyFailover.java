package io.kvorum.replicatedstorage;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.objects.HostOutage;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.PodState;
import io.kvorum.replication.Copy;
import io.kvorum.replication.CopyReport.Activity;
import io.kvorum.replication.ReplicatedVolume;
import io.kvorum.replication.VolumeRecord;
import io.kvorum.replication.VolumeSpec;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides where one volume and its pods move. Its timers are monotonic, and start again with each leader. One thread at a time. */
final class CopyFailover {
    /** Allows for a restart or an upgrade of Kvorum, and for a deleted Node that registers again. */
    private static final Duration ABSENCE = Duration.ofMinutes(1);

    private final StorageContext context;
    private final FailoverRules rules;
    private final RandomGenerator random;
    private final LongSupplier nanoTime;
    private Map<String, Long> sinceNanos = new HashMap<>();
    private Map<String, Long> previousNanos = Map.of();

    CopyFailover(StorageContext context, FailoverRules rules, RandomGenerator random, LongSupplier nanoTime) {
        this.context = context;
        this.rules = rules;
        this.random = random;
        this.nanoTime = nanoTime;
    }

    boolean isWaiting() {
        return !sinceNanos.isEmpty();
    }

    /** Deletes the pods on nodes that have lost the volume, and returns the desired placement. */
    VolumeSpec.Placement reconcile(ReplicatedVolume volume, ClassSettings settings, List<Pod> pods) {
        previousNanos = sinceNanos;
        sinceNanos = new HashMap<>();
        Map<Boolean, List<Pod>> byAccess = pods.stream()
                .filter(pod -> PodState.isScheduled(pod) && !PodState.isFinished(pod))
                .collect(Collectors.partitioningBy(
                        pod -> volume.isAvailableOn(pod.getSpec().getNodeName())));
        List<String> podNodes = byAccess.getOrDefault(true, List.of()).stream()
                .map(pod -> destination(pod, volume))
                .distinct()
                .toList();
        Copy replacement = replacement(volume, settings, pods).orElse(null);
        var placement = new VolumeSpec.Placement(
                podNode(podNodes, volume),
                isOwnerLost(volume) ? volume.record().owner().node() : "",
                replacement == null ? "" : volume.record().peer().map(Copy::id).orElse(""),
                replacement);
        if (!volume.record().isRecovering()) {
            byAccess.getOrDefault(false, List.of()).stream()
                    .filter(pod -> !staysWithNode(pod))
                    .forEach(pod -> evict(pod, volume));
        }
        pods.stream().filter(pod -> isDrained(pod, volume)).forEach(context.api()::deleteNow);
        return placement;
    }

    /** The volume of a drained pod moves as soon as its containers have stopped, while the kubelet still removes the sandbox. */
    private String destination(Pod pod, ReplicatedVolume volume) {
        String node = pod.getSpec().getNodeName();
        return PodState.isDeleting(pod) ? drainTarget(node, volume).orElse(node) : node;
    }

    /** Its containers have ended, so a StatefulSet can replace it while the kubelet still removes the sandbox. */
    private boolean isDrained(Pod pod, ReplicatedVolume volume) {
        return PodState.isDeleting(pod)
                && PodState.isFinished(pod)
                && PodState.isScheduled(pod)
                && !Long.valueOf(0).equals(pod.getMetadata().getDeletionGracePeriodSeconds())
                && Stream.of(
                                pod.getStatus().getInitContainerStatuses(),
                                pod.getStatus().getContainerStatuses())
                        .flatMap(List::stream)
                        .allMatch(container -> container.getState() != null
                                && container.getState().getRunning() == null)
                && drainTarget(pod.getSpec().getNodeName(), volume).isPresent();
    }

    /** A drain's move continues between the removal of a pod and the scheduling of its replacement. */
    private String podNode(List<String> podNodes, ReplicatedVolume volume) {
        if (podNodes.isEmpty()) {
            return drainTarget(volume.record().owner().node(), volume)
                    .filter(volume.spec().placement().podNode()::equals)
                    .orElse("");
        }
        return podNodes.size() == 1 ? podNodes.getFirst() : "";
    }

    private Optional<String> drainTarget(String from, ReplicatedVolume volume) {
        if (context.node(from).filter(CopyFailover::isCordoned).isEmpty()) {
            return Optional.empty();
        }
        return volume.record().copies().stream()
                .map(Copy::node)
                .filter(volume::isAvailableOn)
                .filter(name -> context.node(name)
                        .filter(node -> NodeState.isReady(node) && !isCordoned(node))
                        .isPresent())
                .findFirst();
    }

    private static boolean isCordoned(Node node) {
        return Boolean.TRUE.equals(node.getSpec().getUnschedulable());
    }

    /** A pod that has other data on its node stays there, and the volume returns when that node has a current copy again. */
    private boolean staysWithNode(Pod pod) {
        return !PodState.isDeleting(pod)
                && !PodState.isFinished(pod)
                && rules.reasonToHold(pod, FailoverRules.UNREACHABLE).isPresent();
    }

    /** The pod cannot write any more, so even a StatefulSet may replace it without its kubelet's confirmation. */
    private void evict(Pod pod, ReplicatedVolume volume) {
        boolean hasStarted = !PodState.phase(pod).equals("Pending");
        // A pod whose template names its node is created there again at once.
        if (PodState.isDeleting(pod)
                || (StorageContext.hasController(pod)
                        && (hasStarted || hasLasted(pod.getMetadata().getUid(), Duration.ofSeconds(10))))) {
            if (context.api().deleteNow(pod)) {
                context.events()
                        .warning(
                                pod,
                                "VolumeFailover",
                                "Deleted the pod, because the replicated volume %s is now on node %s"
                                        .formatted(
                                                volume.name(),
                                                volume.record().owner().node()));
            }
        }
    }

    private boolean isOwnerLost(ReplicatedVolume volume) {
        Copy owner = volume.record().owner();
        return volume.record()
                        .peer()
                        .filter(peer ->
                                peer.isCurrent() && !volume.report(peer.id()).diskHung())
                        .flatMap(peer -> context.node(peer.node()))
                        .filter(NodeState::isReady)
                        .isPresent()
                && (volume.ownerReport().diskHung()
                        || (context.node(owner.node())
                                        .map(HostOutage::isUnknown)
                                        .orElse(true)
                                && hasLasted("lost " + owner.id(), ABSENCE)));
    }

    private Optional<Copy> replacement(ReplicatedVolume volume, ClassSettings settings, List<Pod> pods) {
        VolumeRecord record = volume.record();
        Optional<Copy> peer = record.peer()
                .filter(copy -> !copy.revoked() && volume.report(copy.id()).activity() != Activity.MISSING);
        if (peer.isPresent()
                && (pods.stream()
                                .anyMatch(pod ->
                                        peer.get().node().equals(pod.getSpec().getNodeName()) && staysWithNode(pod))
                        || !isLost(peer.get(), volume, settings))) {
            return Optional.empty();
        }
        List<String> excluded = Stream.concat(Stream.of(record.owner()), peer.stream())
                .map(Copy::node)
                .toList();
        return volume.spec()
                .replacementFor(record)
                .or(() -> new CopyPlacement(
                                context, settings.in(volume.spec().storage().volumeGroup()), context.replicated())
                        .select(volume.spec().sizeBytes(), pods, excluded)
                        .map(node -> Copy.on(node, false, random)));
    }

    private boolean isLost(Copy peer, ReplicatedVolume volume, ClassSettings settings) {
        Optional<Node> node = context.node(peer.node());
        if (node.isEmpty()) {
            return hasLasted("deleted " + peer.id(), ABSENCE);
        }
        boolean isUseful = NodeState.isReady(node.get())
                && (peer.isCurrent() || volume.report(peer.id()).activity() == Activity.RESYNCHRONIZING);
        // While the owner is away, the peer cannot become current.
        boolean hasOwner = context.node(volume.record().owner().node())
                        .filter(NodeState::isReady)
                        .isPresent()
                && volume.ownerReport().isMounted();
        // A node that has just failed is still Ready, so it can be selected for a copy that it never creates.
        boolean isUncreated = peer.state() == Copy.State.NEW && !NodeState.isReady(node.get());
        return !isUseful
                && hasOwner
                && !settings.replaceAfter().isZero()
                && (hasLasted("away " + peer.id(), settings.replaceAfter())
                        || (isUncreated && hasLasted("uncreated " + peer.id(), ABSENCE)));
    }

    /** A condition's time starts again after a run that does not ask for it. */
    private boolean hasLasted(String condition, Duration time) {
        long now = nanoTime.getAsLong();
        return now - sinceNanos.computeIfAbsent(condition, _ -> previousNanos.getOrDefault(condition, now))
                >= time.toNanos();
    }
}
