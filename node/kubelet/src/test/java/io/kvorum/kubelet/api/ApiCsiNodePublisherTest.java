package io.kvorum.kubelet.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.storage.CSINode;
import io.fabric8.kubernetes.api.model.storage.CSINodeDriver;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.Clients;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.kubelet.csi.NodeInfo;
import io.kvorum.kubelet.lab.FakeApi;
import io.kvorum.kubelet.plugin.PluginRejected;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ApiCsiNodePublisherTest {
    private static final ObjectKey KEY = ObjectKey.ofCluster("h1");

    private final KubernetesClient client = Clients.inProcess(new FakeApi(), List.of());
    private final ObjectApi api = new ObjectApi(client);
    private final ApiCsiNodePublisher directory = new ApiCsiNodePublisher(api, "h1");

    @BeforeEach
    void aNode() {
        api.create(new NodeBuilder()
                .withNewMetadata()
                .withName("h1")
                .addToLabels("topology.kubernetes.io/zone", "shop")
                .endMetadata()
                .build());
    }

    @AfterEach
    void close() {
        client.close();
    }

    private static NodeInfo info(String id, Map<String, String> topology) {
        return new NodeInfo(id, Optional.of(8), new TreeMap<>(topology));
    }

    private List<CSINodeDriver> drivers() {
        return api.find(CSINode.class, KEY).orElseThrow().getSpec().getDrivers();
    }

    @Test
    void driverTopologyAndVolumeLimitArePublished() {
        directory.add("disk.example.com", info("id-1", Map.of("example.com/rack", "r1")));
        directory.add("nfs.csi.k8s.io", info("id-2", Map.of()));

        assertThat(drivers()).extracting(CSINodeDriver::getName).containsExactly("disk.example.com", "nfs.csi.k8s.io");
        assertThat(drivers().getFirst().getNodeID()).isEqualTo("id-1");
        assertThat(drivers().getFirst().getTopologyKeys()).containsExactly("example.com/rack");
        assertThat(drivers().getFirst().getAllocatable().getCount()).isEqualTo(8);
        Node node = api.find(Node.class, KEY).orElseThrow();
        assertThat(node.getMetadata().getLabels()).containsEntry("example.com/rack", "r1");
        assertThat(node.getMetadata().getAnnotations())
                .containsEntry(
                        "csi.volume.kubernetes.io/nodeid",
                        "{\"disk.example.com\":\"id-1\",\"nfs.csi.k8s.io\":\"id-2\"}");
    }

    @Test
    void aDeregisteredDriverIsRemovedFromAllLists() {
        directory.add("disk.example.com", info("id-1", Map.of()));

        directory.remove("disk.example.com");

        assertThat(drivers()).isEmpty();
        assertThat(api.find(Node.class, KEY).orElseThrow().getMetadata().getAnnotations())
                .doesNotContainKey("csi.volume.kubernetes.io/nodeid");
    }

    @Test
    void aDriverWhoseTopologyConflictsWithNodeLabelsIsRejected() {
        assertThatThrownBy(() ->
                        directory.add("disk.example.com", info("id-1", Map.of("topology.kubernetes.io/zone", "depot"))))
                .isInstanceOf(PluginRejected.class)
                .hasMessageContaining("zone=depot")
                .hasMessageContaining("shop");
    }
}
