package io.kvorum.status.workload;

import static io.kvorum.status.workload.ObjectFields.text;
import static io.kvorum.status.workload.ObjectFields.time;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The workloads, their pods and claims, and the nodes at one moment. Immutable. */
public final class WorkloadObjects {
    private final List<Workload> workloads;
    private final Claims claims;
    private final Map<String, List<PodSummary>> podsByWorkload = new HashMap<>();
    private final Map<String, NodeReadiness> nodes = new HashMap<>();
    private final Map<String, @Nullable Instant> heartbeats = new HashMap<>();

    /** The status of a Node's Ready condition, and the time of its last change. */
    record NodeReadiness(
            String name, String status, @Nullable Instant since) {
        static NodeReadiness of(JsonNode node) {
            JsonNode ready = ObjectFields.condition(node, "Ready");
            return new NodeReadiness(
                    text(node.at("/metadata/name")),
                    text(ready.path("status")),
                    time(ready.path("lastTransitionTime")));
        }
    }

    private record Heartbeat(String node, @Nullable Instant renewed) {
        static Heartbeat of(JsonNode lease) {
            return new Heartbeat(text(lease.at("/metadata/name")), time(lease.at("/spec/renewTime")));
        }
    }

    private WorkloadObjects(
            List<Workload> all,
            List<PodSummary> pods,
            List<NodeReadiness> nodes,
            List<Heartbeat> leases,
            Claims claims) {
        this.claims = claims;
        nodes.forEach(node -> this.nodes.put(node.name(), node));
        leases.forEach(lease -> heartbeats.put(lease.node(), lease.renewed()));
        Map<String, Owner> parents = new HashMap<>();
        Map<String, Workload> found = new LinkedHashMap<>();
        for (Workload each : all) {
            if (each.parent() == null) {
                add(found, each);
            } else {
                parents.put(each.id(), each.parent());
                if (!each.parent().isListed()) {
                    add(found, each.parent().workload(each.desired(), each.created()));
                }
            }
        }
        for (PodSummary pod : pods) {
            Owner owner = pod.controller();
            if (owner != null) {
                podsByWorkload
                        .computeIfAbsent(parents.getOrDefault(owner.id(), owner).id(), _ -> new ArrayList<>())
                        .add(pod);
                // The pods of a deleted controller terminate too, but a failed node keeps its pods in that state.
                if (!owner.isListed() && pod.isPermanent() && (!pod.isTerminating() || isStranded(pod))) {
                    add(found, owner.workload(1, null));
                }
            }
        }
        this.workloads = List.copyOf(found.values());
    }

    private static void add(Map<String, Workload> workloads, Workload part) {
        if (part.desired() > 0) {
            workloads.merge(part.id(), part, Workload::plus);
        }
    }

    /** Returns true if the pod is terminating on a node that cannot confirm its end. */
    boolean isStranded(PodSummary pod) {
        NodeReadiness node = nodes.get(pod.node());
        return pod.isTerminating() && node != null && !node.status().equals("True");
    }

    /** Returns a thread-safe function that reads the current objects. */
    public static Callable<WorkloadObjects> reader(ObjectSource source) {
        List<Callable<List<Workload>>> kinds = Stream.of("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet")
                .map(kind -> source.summaries(
                        "apps", kind.toLowerCase(Locale.ROOT) + "s", "", object -> Workload.of(kind, object)))
                .toList();
        var pods = source.summaries("", "pods", "", PodSummary::of);
        var nodes = source.summaries("", "nodes", "", NodeReadiness::of);
        var leases = source.summaries("coordination.k8s.io", "leases", "kube-node-lease", Heartbeat::of);
        var claims = Claims.reader(source);
        return () -> {
            List<Workload> all = new ArrayList<>();
            for (Callable<List<Workload>> kind : kinds) {
                all.addAll(kind.call());
            }
            return new WorkloadObjects(all, pods.call(), nodes.call(), leases.call(), claims.call());
        };
    }

    /** Returns the workloads that should have a pod. The controller of a ReplicaSet takes its place. */
    List<Workload> workloads() {
        return workloads;
    }

    Claims claims() {
        return claims;
    }

    List<PodSummary> podsOf(Workload workload) {
        return podsByWorkload.getOrDefault(workload.id(), List.of());
    }

    @Nullable
    NodeReadiness node(String name) {
        return nodes.get(name);
    }

    @Nullable
    Instant lastHeartbeat(String node) {
        return heartbeats.get(node);
    }
}
