package io.kvorum.kubelet.node;

import io.fabric8.kubernetes.api.model.ContainerImage;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.NodeConditionBuilder;
import io.fabric8.kubernetes.api.model.NodeFeatures;
import io.fabric8.kubernetes.api.model.NodeRuntimeHandler;
import io.fabric8.kubernetes.api.model.NodeRuntimeHandlerFeatures;
import io.fabric8.kubernetes.api.model.NodeStatus;
import io.fabric8.kubernetes.api.model.NodeStatusBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Taint;
import io.kvorum.kubelet.config.KubeletConfig;
import io.kvorum.kubelet.config.KubeletOptions;
import io.kvorum.kubelet.linux.HostInfo;
import io.kvorum.kubelet.linux.HugePages;
import io.kvorum.kubelet.linux.ListeningPorts;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Builds the Node object of this host. Reads host information; otherwise pure. */
final class NodeObjectBuilder {
    /** A condition that the cluster status reads. It exists only while it is true. */
    static final String DNS_UNAVAILABLE = "ClusterDNSUnavailable";

    private static final int MAX_IMAGES = 50;

    private final KubeletConfig config;
    private final HostInfo machine;
    private final String hostName;

    NodeObjectBuilder(KubeletConfig config, HostInfo machine, String hostName) {
        this.config = config;
        this.machine = machine;
        this.hostName = hostName;
    }

    /** The Node for the first registration. */
    Node fresh() {
        List<Taint> taints = new ArrayList<>(config.identity().taints().stream()
                .map(taint -> new Taint(
                        taint.effect(), taint.key(), null, taint.value().isEmpty() ? null : taint.value()))
                .toList());
        if (config.identity().awaitsCloud()) {
            taints.add(new Taint("NoSchedule", "node.cloudprovider.kubernetes.io/uninitialized", null, "true"));
        }
        return new NodeBuilder()
                .withNewMetadata()
                .withName(config.identity().name())
                .withLabels(labels())
                .withAnnotations(annotations())
                .addToAnnotations(
                        RegisteredSettings.ANNOTATION,
                        RegisteredSettings.of(config.identity()).annotation())
                .endMetadata()
                .withNewSpec()
                .withProviderID(providerId().orElse(null))
                .withTaints(taints)
                .endSpec()
                .build();
    }

    Optional<String> providerId() {
        return Optional.of(config.identity().providerId()).filter(id -> !id.isEmpty());
    }

    SortedMap<String, String> labels() {
        SortedMap<String, String> labels = new TreeMap<>();
        for (String prefix : List.of("kubernetes.io/", "beta.kubernetes.io/")) {
            labels.put(prefix + "arch", machine.architecture());
            labels.put(prefix + "os", "linux");
        }
        labels.put("kubernetes.io/hostname", config.identity().name());
        labels.put("node.kubernetes.io/instance-type", "k3s");
        labels.put("beta.kubernetes.io/instance-type", "k3s");
        config.identity().roles().forEach(role -> labels.put("node-role.kubernetes.io/" + role, "true"));
        labels.putAll(config.identity().labels());
        return labels;
    }

    SortedMap<String, String> annotations() {
        SortedMap<String, String> annotations = new TreeMap<>(config.identity().annotations());
        annotations.put("k3s.io/hostname", hostName);
        annotations.put("alpha.kubernetes.io/provided-node-ip", providedAddress());
        annotations.put("k3s.io/internal-ip", String.join(",", config.identity().addresses()));
        if (!config.identity().externalAddresses().isEmpty()) {
            annotations.put(
                    "k3s.io/external-ip", String.join(",", config.identity().externalAddresses()));
        }
        List<String> reachable = Stream.concat(
                        config.identity().addresses().stream(), config.identity().externalAddresses().stream())
                .toList();
        var ports = new ListeningPorts(Path.of("/proc/net"));
        annotations.put("kvorum.io/listening-ports", ports.text(reachable));
        annotations.put("kvorum.io/bound-ports", ports.onOtherAddresses(reachable));
        return annotations;
    }

    /** Returns the address that an external cloud controller manager should select as the node IP. */
    private String providedAddress() {
        return config.limits().get(KubeletOptions.NODE_IP).stream()
                .filter(address -> config.identity().awaitsCloud()
                        && !InetAddress.ofLiteral(address).isAnyLocalAddress())
                .findFirst()
                .orElse(String.join(",", config.identity().addresses()));
    }

    NodeStatus status(NodeHealth health, String runtimeVersion, NodeStatus before, Instant now) {
        SortedMap<String, Long> hugePages = HugePages.kibibytes();
        Map<String, Quantity> capacity = capacity(hugePages);
        Map<String, Quantity> allocatable = new TreeMap<>(capacity);
        long setAside = hugePages.values().stream().mapToLong(Long::longValue).sum();
        allocatable.put("memory", new Quantity((machine.memoryBytes() >> 10) - setAside + "Ki"));

        allocatable.put(
                "ephemeral-storage",
                new Quantity(Long.toString(machine.podDiskBytes(config.paths().kubelet()))));
        allocatable.replaceAll(config.limits().reserved()::leftOf);
        health.devices().forEach((resource, count) -> {
            capacity.put(resource, new Quantity(Integer.toString(count.all())));
            allocatable.put(resource, new Quantity(Integer.toString(count.healthy())));
        });
        return new NodeStatusBuilder()
                .withAddresses(addresses())
                .withCapacity(capacity)
                .withAllocatable(allocatable)
                .withConditions(conditions(health, before, now))
                .withImages(images(health))
                .withRuntimeHandlers(runtimeHandlers(health))
                .withFeatures(
                        health.runtime().hasFeatures()
                                ? new NodeFeatures(
                                        health.runtime().getFeatures().getSupplementalGroupsPolicy())
                                : null)
                .withVolumesInUse(health.volumesInUse())
                .withNewDaemonEndpoints()
                .withNewKubeletEndpoint(config.listener().port())
                .endDaemonEndpoints()
                .withNewNodeInfo()
                .withArchitecture(machine.architecture())
                .withBootID(machine.bootId())
                .withContainerRuntimeVersion(runtimeVersion)
                .withKernelVersion(machine.kernelVersion())
                .withKubeProxyVersion("")
                .withKubeletVersion(config.identity().productVersion())
                .withMachineID(machine.machineId())
                .withOperatingSystem("linux")
                .withOsImage(machine.osImage())
                .withSystemUUID(machine.systemUuid())
                .endNodeInfo()
                .build();
    }

    private static List<NodeRuntimeHandler> runtimeHandlers(NodeHealth health) {
        return health.runtime().getRuntimeHandlersList().stream()
                .map(handler -> new NodeRuntimeHandler(
                        new NodeRuntimeHandlerFeatures(
                                handler.getFeatures().getRecursiveReadOnlyMounts(),
                                handler.getFeatures().getUserNamespaces()),
                        handler.getName()))
                .sorted(Comparator.comparing(NodeRuntimeHandler::getName))
                .toList();
    }

    private List<NodeAddress> addresses() {
        List<NodeAddress> addresses = new ArrayList<>();
        config.identity().addresses().forEach(each -> addresses.add(new NodeAddress(each, "InternalIP")));
        config.identity().externalAddresses().forEach(each -> addresses.add(new NodeAddress(each, "ExternalIP")));
        addresses.addAll(config.identity().dnsNames());
        addresses.add(new NodeAddress(config.identity().name(), "Hostname"));
        return addresses.stream().distinct().toList();
    }

    private Map<String, Quantity> capacity(SortedMap<String, Long> hugePages) {
        Map<String, Quantity> capacity = new TreeMap<>();
        capacity.put("cpu", new Quantity(Integer.toString(machine.processors())));
        capacity.put("memory", new Quantity((machine.memoryBytes() >> 10) + "Ki"));
        capacity.put(
                "ephemeral-storage",
                new Quantity((machine.diskBytes(config.paths().kubelet()) >> 10) + "Ki"));
        capacity.put("pods", new Quantity(Long.toString(config.limits().podCapacity(machine.processors()))));
        hugePages.forEach((name, kibibytes) -> capacity.put(name, new Quantity(HugePages.text(kibibytes))));
        return capacity;
    }

    private static List<ContainerImage> images(NodeHealth health) {
        return health.images().stream()
                .sorted(Comparator.comparingLong(NodeHealth.NodeImage::sizeBytes)
                        .reversed())
                .limit(MAX_IMAGES)
                .map(image -> new ContainerImage(image.names(), image.sizeBytes()))
                .toList();
    }

    private static List<NodeCondition> conditions(NodeHealth health, NodeStatus before, Instant now) {
        List<NodeCondition> conditions = new ArrayList<>();
        conditions.add(pressure(
                "MemoryPressure",
                health.memoryShort(),
                "KubeletHasInsufficientMemory",
                "kubelet has insufficient memory available",
                "KubeletHasSufficientMemory",
                "kubelet has sufficient memory available"));
        conditions.add(pressure(
                "DiskPressure",
                health.diskShort(),
                "KubeletHasDiskPressure",
                "kubelet has disk pressure",
                "KubeletHasNoDiskPressure",
                "kubelet has no disk pressure"));
        conditions.add(pressure(
                "PIDPressure",
                health.pidsShort(),
                "KubeletHasInsufficientPID",
                "kubelet has insufficient PID available",
                "KubeletHasSufficientPID",
                "kubelet has sufficient PID available"));
        health.dnsFailure()
                .ifPresent(reason -> conditions.add(pressure(DNS_UNAVAILABLE, true, "ListenFailed", reason, "", "")));
        conditions.add(pressure(
                "Ready",
                health.trouble().isEmpty(),
                "KubeletReady",
                "kubelet is posting ready status",
                "KubeletNotReady",
                health.trouble().orElse("")));
        String moment = now.truncatedTo(ChronoUnit.SECONDS).toString();
        conditions.replaceAll(condition -> new NodeConditionBuilder(condition)
                .withLastHeartbeatTime(moment)
                .withLastTransitionTime(transition(condition, before).orElse(moment))
                .build());
        return conditions;
    }

    private static NodeCondition pressure(
            String type, boolean holds, String reason, String message, String otherReason, String otherMessage) {
        return new NodeConditionBuilder()
                .withType(type)
                .withStatus(holds ? "True" : "False")
                .withReason(holds ? reason : otherReason)
                .withMessage(holds ? message : otherMessage)
                .build();
    }

    private static Optional<String> transition(NodeCondition condition, NodeStatus before) {
        return Optional.ofNullable(before.getConditions()).orElse(List.of()).stream()
                .filter(old -> old.getType().equals(condition.getType())
                        && condition.getStatus().equals(old.getStatus()))
                .map(NodeCondition::getLastTransitionTime)
                .findFirst();
    }

    /** Returns true if two statuses differ in more than their heartbeat times. */
    static boolean differ(NodeStatus one, NodeStatus other) {
        return !withoutHeartbeats(one).equals(withoutHeartbeats(other));
    }

    private static NodeStatus withoutHeartbeats(NodeStatus status) {
        List<NodeCondition> silent = Optional.ofNullable(status.getConditions()).orElse(List.of()).stream()
                .map(condition -> new NodeConditionBuilder(condition)
                        .withLastHeartbeatTime(null)
                        .build())
                .toList();
        return new NodeStatusBuilder(status).withConditions(silent).build();
    }
}
