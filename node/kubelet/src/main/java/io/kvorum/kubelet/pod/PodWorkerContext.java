package io.kvorum.kubelet.pod;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.cri.CriClient;
import io.kvorum.kubelet.cgroup.PodCgroups;
import io.kvorum.kubelet.claims.DraManager;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.NodePaths;
import io.kvorum.kubelet.desired.ClusterObjects;
import io.kvorum.kubelet.devices.DeviceManager;
import io.kvorum.kubelet.image.ImagePulls;
import io.kvorum.kubelet.linux.SecurityModules;
import io.kvorum.kubelet.meter.KubeletMeters;
import io.kvorum.kubelet.pod.state.PodEvents;
import io.kvorum.kubelet.probe.ProbeResults;
import io.kvorum.kubelet.volume.PodVolumes;
import io.kvorum.network.AddressRequests;
import io.kvorum.network.policy.NetworkPolicies;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The dependencies that all pod workers share.
 *
 * @param policies empty if network policies are not enforced
 * @param hasTrafficToMove true for a pod that must keep serving until the nodes have removed its endpoint
 */
public record PodWorkerContext(
        KubeletConfig config,
        CriClient cri,
        ClusterObjects objects,
        ImagePulls images,
        PodVolumes volumes,
        DeviceManager devices,
        DraManager claimedDevices,
        Optional<NetworkPolicies> policies,
        AddressRequests addressRequests,
        BooleanSupplier hasBuiltInDns,
        Predicate<Pod> hasTrafficToMove,
        PodCgroups cgroups,
        PodEvents events,
        ProbeResults probeResults,
        KubeletMeters meters,
        Machine machine,
        Supplier<Optional<Node>> cachedNode,
        InstantSource clock) {

    /** The host's resources and features that are available to pods. */
    public record Machine(
            String hostName, long cpuMilli, long memoryBytes, long storageBytes, SecurityModules security) {}

    long allocatableCpuMilli() {
        return config.limits().reserved().leftOf("cpu", machine.cpuMilli());
    }

    long allocatableMemoryBytes() {
        return config.limits().reserved().leftOf("memory", machine.memoryBytes());
    }

    long allocatableStorageBytes() {
        return config.limits().reserved().leftOf("ephemeral-storage", machine.storageBytes());
    }

    NodePaths paths() {
        return config.paths();
    }
}
