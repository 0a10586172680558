package io.kvorum.status.doctor.probe;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.kvorum.client.Json;
import io.kvorum.client.ListWatch;
import io.kvorum.client.failover.FailoverRules;
import io.kvorum.client.volume.VolumeMatch;
import io.kvorum.model.task.BoundedCall;
import io.kvorum.status.doctor.facts.NodeContents;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/** Lists the pods and local volumes of nodes. Needs no quorum. Callers bound the call with a {@link BoundedCall}. */
record NodeContentsProbe(ClusterClient api, URI server, JsonNode nodeList) {
    Map<String, NodeContents> read(List<String> names) throws IOException {
        List<Node> nodes = items(nodeList, Node.class);
        List<PersistentVolume> volumes = list("persistentvolumes", "", PersistentVolume.class);
        List<HasMetadata> objects = new ArrayList<>(nodes);
        objects.addAll(volumes);
        objects.addAll(list("persistentvolumeclaims", "", PersistentVolumeClaim.class));
        objects.addAll(items(
                api.read(server, "/apis/storage.k8s.io/v1/csidrivers?resourceVersion=0", JsonNode.class),
                CSIDriver.class));
        FailoverRules rules = FailoverRules.of(objects);
        Map<String, NodeContents> contents = new TreeMap<>();
        for (String name : names) {
            List<String> claims = volumes.stream()
                    .filter(volume -> volume.getSpec().getClaimRef() != null && isOnlyOn(name, volume, nodes))
                    .map(volume -> volume.getSpec().getClaimRef())
                    .map(claim -> claim.getNamespace() + "/" + claim.getName())
                    .sorted()
                    .toList();
            String selector = "status.phase!=Succeeded,status.phase!=Failed,spec.nodeName=" + name;
            contents.put(name, new NodeContents(list("pods", selector, Pod.class), claims, rules));
        }
        return contents;
    }

    private static boolean isOnlyOn(String name, PersistentVolume volume, List<Node> nodes) {
        return VolumeMatch.requiredNodes(volume).isPresent()
                && nodes.stream()
                        .filter(node -> VolumeMatch.isReachable(volume, node))
                        .map(node -> node.getMetadata().getName())
                        .toList()
                        .equals(List.of(name));
    }

    private <T> List<T> list(String resource, String selector, Class<T> type) throws IOException {
        String path = "/api/v1/%s?resourceVersion=0&fieldSelector=%s".formatted(resource, ListWatch.encode(selector));
        return items(api.read(server, path, JsonNode.class), type);
    }

    private static <T> List<T> items(JsonNode list, Class<T> type) {
        return list.path("items")
                .valueStream()
                .map(item -> Json.read(item.toString(), type))
                .toList();
    }
}
