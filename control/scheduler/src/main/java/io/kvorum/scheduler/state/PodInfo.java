package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.NodeAffinity;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.TopologySpreadConstraint;
import io.fabric8.kubernetes.api.model.Volume;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.volume.PodClaims;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A pod with its parsed requests, host ports and claims. It refers to the informer's object and copies nothing else. Only the
 * scheduling thread changes it; other threads are given the {@link Pod}.
 */
public final class PodInfo {
    private final Resources requests;
    private final Resources assumed;
    private final List<HostPort> hostPorts;
    private final List<ObjectKey> claims;
    private Pod pod;
    private @Nullable List<TopologySpreadConstraint> profileConstraints;
    private @Nullable NodeInfo node;
    private boolean isReplacement;

    private PodInfo(Pod pod) {
        this.pod = pod;
        this.requests = Resources.requestedBy(pod);
        Resources forScores = Resources.assumedFor(pod);
        this.assumed = forScores.isSameAs(requests) ? requests : forScores;
        this.hostPorts = HostPort.of(pod);
        this.claims = hasClaims(pod) ? PodClaims.of(pod) : List.of();
    }

    private PodInfo(Pod pod, PodInfo parsed) {
        this.pod = pod;
        this.requests = parsed.requests;
        this.assumed = parsed.assumed;
        this.hostPorts = parsed.hostPorts;
        this.claims = parsed.claims;
    }

    public static PodInfo of(Pod pod) {
        return new PodInfo(pod);
    }

    /** Returns the PodInfo of a pod with the same spec, without parsing it again. */
    public PodInfo sharedWith(Pod other) {
        return new PodInfo(other, this);
    }

    private static boolean hasClaims(Pod pod) {
        for (Volume volume : pod.getSpec().getVolumes()) {
            if (volume.getPersistentVolumeClaim() != null || volume.getEphemeral() != null) {
                return true;
            }
        }
        return false;
    }

    public Pod pod() {
        return pod;
    }

    public Resources requests() {
        return requests;
    }

    /** The requests that scoring uses. */
    public Resources assumed() {
        return assumed;
    }

    public List<HostPort> hostPorts() {
        return hostPorts;
    }

    /** The PersistentVolumeClaims that the pod mounts. */
    public List<ObjectKey> claims() {
        return claims;
    }

    /** The pod's topology spread constraints, or those that its scheduler profile gave it. */
    public List<TopologySpreadConstraint> spreadConstraints() {
        return profileConstraints == null ? pod.getSpec().getTopologySpreadConstraints() : profileConstraints;
    }

    public void spreadBy(List<TopologySpreadConstraint> constraints) {
        profileConstraints = constraints;
    }

    /** Returns true if the pod replaces one that was lost, so that a node with its images outranks all preferences. */
    public boolean isReplacement() {
        return isReplacement;
    }

    public void setReplacement(boolean replacesLostPod) {
        isReplacement = replacesLostPod;
    }

    public String uid() {
        return pod.getMetadata().getUid();
    }

    public String namespace() {
        return pod.getMetadata().getNamespace();
    }

    public Map<String, String> labels() {
        return pod.getMetadata().getLabels() == null
                ? Map.of()
                : pod.getMetadata().getLabels();
    }

    /** The node on which pods were preempted for this one. */
    public Optional<String> nominatedNode() {
        String name = pod.getStatus() == null ? null : pod.getStatus().getNominatedNodeName();
        return name == null || name.isEmpty() ? Optional.empty() : Optional.of(name);
    }

    public int priority() {
        return pod.getSpec().getPriority() == null ? 0 : pod.getSpec().getPriority();
    }

    /** Returns the pod's start time, or the latest possible time if the pod has not started. */
    public Instant startTime() {
        return Optional.ofNullable(pod.getStatus())
                .map(PodStatus::getStartTime)
                .map(Instant::parse)
                .orElse(Instant.MAX);
    }

    public @Nullable NodeAffinity nodeAffinity() {
        return pod.getSpec().getAffinity() == null
                ? null
                : pod.getSpec().getAffinity().getNodeAffinity();
    }

    public @Nullable NodeSelector requiredNodes() {
        NodeAffinity affinity = nodeAffinity();
        return affinity == null ? null : affinity.getRequiredDuringSchedulingIgnoredDuringExecution();
    }

    /** The node that the pod is placed on or nominated for. */
    NodeInfo node() {
        return Objects.requireNonNull(node);
    }

    void assignTo(NodeInfo target) {
        node = target;
    }

    /**
     * Returns true if both versions of the pod are equal in everything that the cluster state counts and that can change after creation:
     * requests, labels and whether the pod is terminating.
     */
    boolean countsLike(PodInfo other) {
        return requests.isSameAs(other.requests)
                && assumed.isSameAs(other.assumed)
                && PodState.isDeleting(pod) == PodState.isDeleting(other.pod)
                && labels().equals(other.labels());
    }

    /**
     * Returns true if both versions of the pod have the same requests and affinity terms. The terms can change with the pod's labels,
     * through matchLabelKeys.
     */
    boolean occupiesTheSameAs(PodInfo other) {
        return requests.isSameAs(other.requests) && AffinityTerm.of(this).equals(AffinityTerm.of(other));
    }

    /**
     * Replaces the pod object with a newer version for which {@link #countsLike} is true, so that the previous version can be garbage
     * collected.
     */
    void refresh(Pod newer) {
        pod = newer;
    }
}
