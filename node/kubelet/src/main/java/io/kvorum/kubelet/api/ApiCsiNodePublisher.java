package io.kvorum.kubelet.api;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriverBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeNodeResources;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.kubelet.csi.CsiNodePublisher;
import io.kvorum.kubelet.csi.NodeInfo;
import io.kvorum.kubelet.plugin.PluginRejected;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Publishes the node's CSI drivers for provisioners, attachers and the scheduler: in the CSINode, and in an annotation and labels of the
 * Node. Used only by the plugin registry's thread.
 */
public final class ApiCsiNodePublisher implements CsiNodePublisher {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String NODE_IDS = "csi.volume.kubernetes.io/nodeid";

    private final ObjectApi api;
    private final ObjectKey key;

    public ApiCsiNodePublisher(ObjectApi api, String nodeName) {
        this.api = api;
        this.key = ObjectKey.ofCluster(nodeName);
    }

    @Override
    public void add(String driver, NodeInfo info) {
        Node node = node();
        Map<String, String> labels =
                Optional.ofNullable(node.getMetadata().getLabels()).orElse(Map.of());
        info.topology().forEach((label, value) -> {
            if (!labels.getOrDefault(label, value).equals(value)) {
                throw new PluginRejected(
                        ("driver %s reports that node %s has %s=%s, but the node's label is %s; remove the label if the "
                                        + "driver is correct")
                                .formatted(driver, key.name(), label, value, labels.get(label)));
            }
        });
        SortedMap<String, String> ids = ids(node);
        ids.put(driver, info.id());
        patch(ids, info.topology());
        CSINodeDriver entry = new CSINodeDriverBuilder()
                .withName(driver)
                .withNodeID(info.id())
                .withTopologyKeys(info.topology().keySet().stream().toList())
                .withAllocatable(info.maxVolumes().map(VolumeNodeResources::new).orElse(null))
                .build();
        if (!replace(driver, Optional.of(entry))) {
            api.createIfAbsent(fresh(node));
            replace(driver, Optional.of(entry));
        }
    }

    @Override
    public void remove(String driver) {
        replace(driver, Optional.empty());
        SortedMap<String, String> ids = ids(node());
        if (ids.remove(driver) != null) {
            patch(ids, new TreeMap<>());
        }
    }

    private Node node() {
        return api.find(Node.class, key)
                .orElseThrow(() -> new KubernetesClientException("node " + key.name() + " is not registered yet"));
    }

    private static SortedMap<String, String> ids(Node node) {
        SortedMap<String, String> ids = new TreeMap<>();
        String text = Optional.ofNullable(node.getMetadata().getAnnotations())
                .map(all -> all.get(NODE_IDS))
                .orElse("{}");
        JSON.readTree(text)
                .properties()
                .forEach(each -> ids.put(each.getKey(), each.getValue().asString("")));
        return ids;
    }

    private void patch(SortedMap<String, String> ids, SortedMap<String, String> labels) {
        ObjectNode patch = JSON.createObjectNode();
        ObjectNode metadata = patch.putObject("metadata");
        metadata.putObject("annotations").put(NODE_IDS, ids.isEmpty() ? null : JSON.writeValueAsString(ids));
        labels.forEach(metadata.putObject("labels")::put);
        api.mergePatch(Node.class, key, JSON.writeValueAsString(patch));
    }

    /** Returns a new CSINode that the Node owns, so that the CSINode is deleted with the Node. */
    private CSINode fresh(Node node) {
        return new CSINodeBuilder()
                .withNewMetadata()
                .withName(key.name())
                .withOwnerReferences(new OwnerReferenceBuilder()
                        .withApiVersion("v1")
                        .withKind("Node")
                        .withName(key.name())
                        .withUid(node.getMetadata().getUid())
                        .build())
                .endMetadata()
                .withNewSpec()
                .endSpec()
                .build();
    }

    /** Replaces or removes the driver's entry in the CSINode; returns false if the CSINode does not exist yet. */
    private boolean replace(String driver, Optional<CSINodeDriver> entry) {
        Optional<CSINode> before = api.find(CSINode.class, key);
        if (before.isEmpty()) {
            return false;
        }
        List<CSINodeDriver> stored = before.get().getSpec().getDrivers();
        List<CSINodeDriver> others =
                stored.stream().filter(other -> !other.getName().equals(driver)).toList();
        if (entry.isPresent() && others.size() < stored.size() && !stored.contains(entry.get())) {
            write(others); // an entry is immutable, so a different one has to be removed first
        }
        return write(Stream.concat(others.stream(), entry.stream()).toList());
    }

    private boolean write(List<CSINodeDriver> drivers) {
        String patch = "{\"spec\":{\"drivers\":%s}}"
                .formatted(api.client().getKubernetesSerialization().asJson(drivers));
        return api.mergePatch(CSINode.class, key, patch).isPresent();
    }
}
