package io.kvorum.testcluster.node;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeAddress;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.apimachinery.tree.Tree;
import io.kvorum.client.ApiResource;
import io.kvorum.client.Json;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.informer.Informer;
import io.kvorum.client.informer.Informers;
import io.kvorum.client.objects.NodeState;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.reconcile.Result;
import io.kvorum.controllers.KeyedController;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Acts as the kubelet of every ready Node: starts the pods that are bound to it, and completes their deletion. */
public final class SimulatedKubelet extends KeyedController {
    private static final String BY_NODE = "simulated-node";

    private final ObjectApi api;
    private final InstantSource clock;
    private final Informer<Pod> pods;
    private final Informer<Node> nodes;
    private final PodAddresses addresses = new PodAddresses();

    public SimulatedKubelet(ObjectApi api, Informers informers, InstantSource clock) {
        super("simulated-kubelet", 4);
        this.api = api;
        this.clock = clock;
        this.pods = informers.of(Pod.class);
        this.nodes = informers.of(Node.class);
        pods.addIndex(
                BY_NODE,
                pod -> PodState.isScheduled(pod) ? List.of(pod.getSpec().getNodeName()) : List.of());
        pods.onChange((before, after) -> {
            addresses.podChanged(before, after);
            if (after != null && PodState.isScheduled(after)) {
                enqueue(ObjectKey.of(after));
            }
        });
        nodes.onChange((before, after) -> pods.byIndex(
                        BY_NODE, newest(before, after).getMetadata().getName())
                .forEach(pod -> enqueue(ObjectKey.of(pod))));
    }

    @Override
    protected Result reconcile(ObjectKey key) {
        Optional<Pod> pod = pods.find(key).filter(PodState::isScheduled);
        Optional<Node> node = pod.flatMap(
                        found -> nodes.find(ObjectKey.ofCluster(found.getSpec().getNodeName())))
                .filter(NodeState::isReady);
        if (pod.isEmpty() || node.isEmpty()) {
            return Result.done();
        }
        if (PodState.isDeleting(pod.get())) {
            completeDeletion(pod.get());
            return Result.done();
        }
        return PodState.isFinished(pod.get()) ? Result.done() : run(pod.get(), node.get());
    }

    private Result run(Pod pod, Node node) {
        ObjectNode tree = Json.of(pod);
        JsonNode before = tree.path("status").deepCopy();
        var simulation = new SimulatedPod(tree, clock.instant());
        if (!PodState.phase(pod).equals("Running")) {
            String hostIp = node.getStatus().getAddresses().stream()
                    .filter(each -> "InternalIP".equals(each.getType()))
                    .map(NodeAddress::getAddress)
                    .findFirst()
                    .orElse("");
            Optional<String> podIp = Boolean.TRUE.equals(pod.getSpec().getHostNetwork())
                    ? Optional.of(hostIp)
                    : addresses.allocate(pod, node);
            if (podIp.isEmpty()) {
                return Result.again(Duration.ofSeconds(1)); // the node has no pod CIDR yet, or no free address
            }
            simulation.start(hostIp, podIp.get());
        }
        simulation.followImages();
        Optional<Duration> next = simulation.passTime();
        simulation.updateConditions();
        if (!tree.path("status").equals(before)) {
            writeStatus(tree);
        }
        return next.map(Result::again).orElse(Result.done());
    }

    /** A pod with finalizers outlives its deletion, and its controller may wait for its terminal phase. */
    private void completeDeletion(Pod pod) {
        if (!pod.getMetadata().getFinalizers().isEmpty() && !PodState.isFinished(pod)) {
            ObjectNode tree = Json.of(pod);
            var simulation = new SimulatedPod(tree, clock.instant());
            simulation.stop();
            simulation.updateConditions();
            writeStatus(tree);
        } else if (!Long.valueOf(0).equals(pod.getMetadata().getDeletionGracePeriodSeconds())) {
            api.deleteNow(pod);
        }
    }

    /** The resourceVersion makes the write fail if the test has changed the pod meanwhile. */
    private void writeStatus(ObjectNode pod) {
        ObjectNode patch = Tree.object().set("status", pod.path("status"));
        patch.putObject("metadata").put("resourceVersion", Tree.text(pod, "metadata", "resourceVersion"));
        var key = new ObjectKey(Tree.text(pod, "metadata", "namespace"), Tree.text(pod, "metadata", "name"));
        api.mergePatchAt(ApiResource.of(Pod.class).path(key) + "/status", patch.toString());
    }
}
