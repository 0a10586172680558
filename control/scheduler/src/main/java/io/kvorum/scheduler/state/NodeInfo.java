package io.kvorum.scheduler.state;

import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import io.kvorum.client.image.NodeImages;
import io.kvorum.client.objects.LoadBalancerPorts;
import io.kvorum.client.objects.NodeState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parsed node, its pods and the sums of what they use. It also holds the pods of a node name that has no Node object. Not
 * thread-safe.
 */
public final class NodeInfo {
    private static final String CSI_VOLUME = "kubernetes.io/csi/";

    private final String name;
    private final List<PodInfo> pods = new ArrayList<>();
    private final List<HostPort> hostPorts = new ArrayList<>();
    private final Map<String, Long> requestedOthers = new HashMap<>();
    private List<PodInfo> nominated = List.of();
    private @Nullable Node node;
    private Map<String, String> labels = Map.of();
    private List<Taint> taints = List.of();
    private boolean isUnschedulable;
    private Resources allocatable = Resources.NONE;
    private long allocatablePods;
    private Map<String, Long> imageBytes = Map.of();
    private NodeImages images = NodeImages.parse("");
    private Set<String> loadBalancerPorts = Set.of();
    private Set<String> disksInUse = Set.of();
    private FreeVolumes.@Nullable Reachable reachablePools;
    private int position;
    private int podCount;
    private int lowestPriority = Integer.MAX_VALUE;
    private long requestedCpu;
    private long requestedMemory;
    private long assumedCpu;
    private long assumedMemory;

    NodeInfo(String name) {
        this.name = name;
    }

    public String name() {
        return name;
    }

    public Node node() {
        return Objects.requireNonNull(node);
    }

    public Map<String, String> labels() {
        return labels;
    }

    public List<Taint> taints() {
        return taints;
    }

    public boolean isUnschedulable() {
        return isUnschedulable;
    }

    public Resources allocatable() {
        return allocatable;
    }

    public Map<String, Long> imageBytes() {
        return imageBytes;
    }

    /** The node's report of the images that it can start. */
    public NodeImages images() {
        return images;
    }

    /** The index in {@link Nodes#inOrder}. */
    public int position() {
        return position;
    }

    /** The pods that are bound to the node or being bound. Do not change the list. */
    public List<PodInfo> pods() {
        return pods;
    }

    /** The pods for which others were preempted here. */
    public List<PodInfo> nominated() {
        return nominated;
    }

    public boolean hasPodBelow(int priority) {
        return lowestPriority < priority;
    }

    public boolean isAtPodLimit() {
        return podCount >= allocatablePods;
    }

    public long requestedCpu() {
        return requestedCpu;
    }

    public long requestedMemory() {
        return requestedMemory;
    }

    /** The sum of the requests for a resource other than CPU and memory. */
    public long requestedOther(String resource) {
        return requestedOthers.getOrDefault(resource, 0L);
    }

    public long assumedCpu() {
        return assumedCpu;
    }

    public long assumedMemory() {
        return assumedMemory;
    }

    public boolean isTaken(HostPort wanted) {
        for (HostPort taken : hostPorts) {
            if (wanted.collidesWith(taken)) {
                return true;
            }
        }
        return !loadBalancerPorts.isEmpty()
                && loadBalancerPorts.contains(LoadBalancerPorts.entry(wanted.protocol(), wanted.number()));
    }

    /** The network disks that the node reports as mounted, also for pods that have ended. */
    Set<String> disksInUse() {
        return disksInUse;
    }

    FreeVolumes.@Nullable Reachable reachablePools() {
        return reachablePools;
    }

    void cache(FreeVolumes.Reachable pools) {
        reachablePools = pools;
    }

    boolean exists() {
        return node != null;
    }

    boolean hasTopologyOf(Node other) {
        return node != null && labels.equals(labelsOf(other)) && taints.equals(taintsOf(other));
    }

    /** Returns true if something that the filters read has changed. */
    boolean update(Node newer) {
        Resources resources = allocatableOf(newer);
        Set<String> ports = Set.copyOf(LoadBalancerPorts.of(newer));
        Set<String> disks = disksOf(newer);
        boolean cordoned =
                newer.getSpec() != null && Boolean.TRUE.equals(newer.getSpec().getUnschedulable());
        boolean isSame = hasTopologyOf(newer)
                && cordoned == isUnschedulable
                && resources.isSameAs(allocatable)
                && ports.equals(loadBalancerPorts)
                && disks.equals(disksInUse);
        reachablePools = isSame ? reachablePools : null;
        node = newer;
        labels = labelsOf(newer);
        taints = List.copyOf(taintsOf(newer));
        isUnschedulable = cordoned;
        allocatable = resources;
        allocatablePods = resources.of("pods");
        imageBytes = imagesOf(newer);
        images = NodeImages.of(newer);
        loadBalancerPorts = ports;
        disksInUse = disks;
        return !isSame;
    }

    void deleted() {
        node = null;
    }

    void moveTo(int index) {
        position = index;
    }

    void nominate(PodInfo pod) {
        nominated =
                List.copyOf(Stream.concat(nominated.stream(), Stream.of(pod)).toList());
    }

    void endNomination(PodInfo pod) {
        nominated = List.copyOf(
                nominated.stream().filter(other -> !other.equals(pod)).toList());
    }

    void add(PodInfo pod) {
        pods.add(pod);
        lowestPriority = Math.min(lowestPriority, pod.priority());
    }

    void remove(PodInfo pod) {
        pods.remove(pod);
        int before = lowestPriority;
        lowestPriority = Integer.MAX_VALUE;
        for (int index = 0; index < pods.size() && lowestPriority > before; index++) {
            lowestPriority = Math.min(lowestPriority, pods.get(index).priority());
        }
    }

    /** Adds the pod to the sums if the sign is 1, subtracts it if the sign is -1. */
    void count(PodInfo pod, int sign) {
        podCount += sign;
        requestedCpu += sign * pod.requests().cpu();
        requestedMemory += sign * pod.requests().memory();
        assumedCpu += sign * pod.assumed().cpu();
        assumedMemory += sign * pod.assumed().memory();
        for (Map.Entry<String, Long> other : pod.requests().others().entrySet()) {
            if (requestedOthers.merge(other.getKey(), sign * other.getValue(), Long::sum) == 0) {
                requestedOthers.remove(other.getKey());
            }
        }
        for (HostPort port : pod.hostPorts()) {
            if (sign > 0) {
                hostPorts.add(port);
            } else {
                hostPorts.remove(port);
            }
        }
    }

    private static Map<String, String> labelsOf(Node node) {
        return node.getMetadata().getLabels() == null
                ? Map.of()
                : node.getMetadata().getLabels();
    }

    private static List<Taint> taintsOf(Node node) {
        return node.getSpec() == null ? List.of() : node.getSpec().getTaints();
    }

    private static Resources allocatableOf(Node node) {
        if (node.getStatus() == null) {
            return Resources.NONE;
        }
        Map<String, Quantity> allocatable = node.getStatus().getAllocatable();
        return Resources.parse(
                allocatable == null || allocatable.isEmpty() ? node.getStatus().getCapacity() : allocatable);
    }

    /**
     * Returns the network disks that the node reports as in use. The report of a node that is not ready may be out of date. CSI drivers
     * attach their volumes themselves.
     */
    private static Set<String> disksOf(Node node) {
        if (node.getStatus() == null || node.getStatus().getVolumesInUse().isEmpty() || !NodeState.isReady(node)) {
            return Set.of();
        }
        return node.getStatus().getVolumesInUse().stream()
                .filter(volume -> !volume.startsWith(CSI_VOLUME))
                .collect(Collectors.toUnmodifiableSet());
    }

    private static Map<String, Long> imagesOf(Node node) {
        Map<String, Long> images = new HashMap<>();
        if (node.getStatus() != null) {
            for (ContainerImage image : node.getStatus().getImages()) {
                Long bytes = Objects.requireNonNullElse(image.getSizeBytes(), 0L);
                for (String imageName : image.getNames()) {
                    images.put(imageName, bytes);
                }
            }
        }
        return images.isEmpty() ? Map.of() : images;
    }
}
