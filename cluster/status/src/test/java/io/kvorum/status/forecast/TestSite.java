package io.kvorum.status.forecast;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.Json;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.image.NodeImages;
import io.kvorum.scheduler.placement.WhatIf;
import io.kvorum.status.workload.Replicas;
import io.kvorum.status.workload.WorkloadName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.node.ObjectNode;

/** Nodes with 1,000 millicores, and workloads whose pods are available. Each workload has an image of its name. Not thread-safe. */
final class TestSite {
    final Map<String, Node> nodes = new TreeMap<>();
    final List<Pod> pods = new ArrayList<>();
    final List<Replicas> workloads = new ArrayList<>();
    final List<HasMetadata> others = new ArrayList<>();
    boolean isFailoverFast = true;

    Node node(String name) {
        Node node = Json.read("""
                {"metadata": {"name": "%1$s", "labels": {"kubernetes.io/hostname": "%1$s", "zone": "one"}}, "spec": {},
                 "status": {"allocatable": {"cpu": "1", "memory": "1Gi", "pods": "110"}, "conditions": [{"type": "Ready", "status": "True"}]}}
                """.formatted(name), Node.class);
        nodes.put(name, node);
        return node;
    }

    void images(String node, boolean requiresRegistry, List<String> images) {
        List<String> keys =
                images.stream().map(image -> NodeImages.key("shop", image)).toList();
        nodes.get(node)
                .getMetadata()
                .setAnnotations(Map.of(
                        NodeImages.ANNOTATION,
                        NodeImages.of(keys, requiresRegistry).text()));
    }

    /** @param spec further fields of the pods' spec, with single quotes */
    void workload(String kind, String name, int millicores, String spec, String... hosts) {
        List<String> names = new ArrayList<>();
        for (String host : hosts) {
            names.add(name + "-" + names.size());
            var pod = (ObjectNode) Json.parse("""
                    {"metadata": {"namespace": "shop", "name": "%1$s", "uid": "%1$s", "labels": {"app": "%2$s"},
                                  "ownerReferences": [{"controller": true, "apiVersion": "apps/v1", "kind": "%3$s", "name": "%2$s", "uid": "%2$s"}]},
                     "spec": {"nodeName": "%4$s", "containers": [{"name": "main", "image": "%2$s", "resources": {"requests": {"cpu": "%5$dm"}}}],
                              "tolerations": [{"key": "node.kubernetes.io/unreachable", "operator": "Exists", "effect": "NoExecute", "tolerationSeconds": 300}]},
                     "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}}
                    """.formatted(names.getLast(), name, kind, host, millicores));
            pod.withObject("/spec").setAll((ObjectNode) Json.parse("{" + spec.replace('\'', '"') + "}"));
            pods.add(Json.read(pod.toString(), Pod.class));
        }
        workloads.add(new Replicas(name, new WorkloadName(kind, "shop", name), names, List.of(hosts), true, false));
    }

    Map<String, Risk> risks() {
        List<HasMetadata> all = new ArrayList<>(others);
        all.addAll(nodes.values());
        all.addAll(pods);
        var loss =
                new HostLoss(WhatIf.of(all), FailoverRules.of(all), List.copyOf(nodes.values()), pods, isFailoverFast);
        return loss.risks(workloads.stream().map(loss::known).toList());
    }
}
