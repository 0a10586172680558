package io.kvorum.scheduler;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.kvorum.client.image.NodeImages;
import io.kvorum.scheduler.placement.DisruptionBudgets;
import io.kvorum.scheduler.placement.NodeChooser;
import io.kvorum.scheduler.placement.Placement;
import io.kvorum.scheduler.placement.Preemption;
import io.kvorum.scheduler.placement.Scoring;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.DevicesView;
import io.kvorum.scheduler.state.PodInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** Nodes and pods for scheduling tests. */
final class Sample {
    private Sample() {}

    static Node node(String name, String cpu, String memory) {
        return new NodeBuilder()
                .withNewMetadata()
                .withName(name)
                .withUid(name)
                .withLabels(Map.of("kubernetes.io/hostname", name))
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .withNewStatus()
                .withAllocatable(
                        Map.of("cpu", new Quantity(cpu), "memory", new Quantity(memory), "pods", new Quantity("110")))
                .endStatus()
                .build();
    }

    static Node withImage(Node node, String image) {
        String report =
                NodeImages.of(List.of(NodeImages.key("default", image)), false).text();
        return node.edit()
                .editMetadata()
                .addToAnnotations(NodeImages.ANNOTATION, report)
                .endMetadata()
                .build();
    }

    static Pod pod(String name, String cpu) {
        return new PodBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .withUid("uid-" + name)
                .withLabels(Map.of("app", name))
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("main")
                .withImage("image:1")
                .withNewResources()
                .withRequests(Map.of("cpu", new Quantity(cpu)))
                .endResources()
                .endContainer()
                .endSpec()
                .build();
    }

    /** A node and the pods on it. */
    record Host(Node node, List<Pod> pods) {}

    static ClusterState cluster(Host... hosts) {
        return cluster(DevicesView.NONE, hosts);
    }

    /** Each placed pod gets a unique UID, so that a test can place the same sample several times. */
    static ClusterState cluster(DevicesView devices, Host... hosts) {
        ClusterState cluster = new ClusterState(
                () -> devices,
                new ClusterEvents(
                        Set.of(), new PendingChanges(), new SchedulingQueue(), new DevicesState((_, _, _) -> false)));
        int number = 0;
        for (Host host : hosts) {
            cluster.put(host.node);
            for (Pod pod : host.pods) {
                Pod unique = pod.edit()
                        .editMetadata()
                        .withUid("placed-" + number++)
                        .endMetadata()
                        .build();
                cluster.assume(PodInfo.of(unique), host.node.getMetadata().getName());
            }
        }
        return cluster;
    }

    static Host view(Node node, Pod... pods) {
        return new Host(node, List.of(pods));
    }

    static Placement choose(Pod pod, ClusterState cluster) {
        return new NodeChooser(cluster, new Random(7))
                .choose(PodInfo.of(pod), pod.getSpec().getTopologySpreadConstraints(), Scoring.DEFAULT);
    }

    static Optional<Preemption> preempt(PodInfo pod, ClusterState cluster, DisruptionBudgets budgets) {
        return Preemption.choose(pod, cluster, () -> budgets, new Random(7));
    }
}
