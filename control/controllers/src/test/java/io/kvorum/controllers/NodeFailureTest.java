package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.HostOutage;
import io.kvorum.client.objects.PodState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class NodeFailureTest {
    @AutoClose
    private final TestCluster cluster = new TestCluster(Duration.ofHours(1));

    @Test
    void confirmedOutageEvictsOnlyReplaceablePodsWithTheDefaultToleration() {
        List.of("a", "b").forEach(cluster::readyNode);
        createLocalClaim();
        createPod("bare", false, 300, "");
        createPod("explicit", true, 600, "");
        createPod("local", true, 300, "{name: data, persistentVolumeClaim: {claimName: data}}");
        createPod("usual", true, 300, "");
        eventually(() -> assertThat(cluster.pods()).hasSize(4).allMatch(PodState::isReady));
        eventually(() -> assertThat(cluster.known(Pod.class).all()).hasSize(4).allMatch(PodState::isReady));

        confirmOutage("a");

        eventually(
                () -> assertThat(waitingMessages()).singleElement().asString().contains("claim data", "node a"));
        eventually(() -> assertThat(cluster.pods())
                .noneMatch(PodState::isReady)
                .extracting(pod -> pod.getMetadata().getName())
                .containsExactlyInAnyOrder("bare", "explicit", "local"));
    }

    @Test
    void podWithAHostPathOutlastsItsDefaultTolerationUntilTheNodeIsOutOfService() {
        List.of("a", "b").forEach(cluster::readyNode);
        String hostPath = "{name: data, hostPath: {path: /var/lib/till}}";
        createPod("upstream", true, 300, hostPath);
        createPod("expired", true, TestCluster.DEFAULT_TOLERATION_SECONDS, hostPath);
        createPod("released", true, TestCluster.DEFAULT_TOLERATION_SECONDS + 1, hostPath);
        eventually(() -> assertThat(cluster.known(Pod.class).all()).hasSize(3).allMatch(PodState::isReady));

        confirmOutage("a");

        eventually(() -> assertThat(cluster.pods())
                .extracting(pod -> pod.getMetadata().getName())
                .containsExactlyInAnyOrder("upstream", "expired"));
        eventually(() -> assertThat(waitingMessages())
                .hasSize(2)
                .allMatch(message -> message.contains("hostPath /var/lib/till")));

        cluster.api.change(
                Node.class,
                ObjectKey.ofCluster("a"),
                node -> new NodeBuilder(node)
                        .editOrNewSpec()
                        .addNewTaint("NoExecute", "node.kubernetes.io/out-of-service", null, null)
                        .endSpec()
                        .build());

        eventually(() -> assertThat(cluster.pods()).isEmpty());
    }

    private List<String> waitingMessages() {
        return cluster.client.v1().events().inNamespace("default").list().getItems().stream()
                .filter(event -> "WaitingForNode".equals(event.getReason()))
                .map(Event::getMessage)
                .toList();
    }

    @Test
    void noNodeKeepsItsNoExecuteTaintOnceMostNodesAreDown() {
        List.of("a", "b", "c", "d").forEach(cluster::readyNode);
        List.of("a", "b").forEach(this::confirmOutage);
        eventually(
                () -> assertThat(taintEffects()).filteredOn("NoExecute"::equals).hasSize(2));

        confirmOutage("c");

        eventually(() -> assertThat(taintEffects()).hasSize(3).containsOnly("NoSchedule"));
    }

    private List<String> taintEffects() {
        return cluster.client.nodes().list().getItems().stream()
                .flatMap(node -> node.getSpec().getTaints().stream())
                .map(taint -> taint.getEffect())
                .toList();
    }

    private void confirmOutage(String name) {
        cluster.api.change(
                Node.class, ObjectKey.ofCluster(name), node -> HostOutage.withReport(node, "server", 1, false));
    }

    private void createLocalClaim() {
        create(PersistentVolume.class, """
                apiVersion: v1
                kind: PersistentVolume
                metadata: {name: disk}
                spec:
                  capacity: {storage: 1Gi}
                  nodeAffinity: {required: {nodeSelectorTerms: [{matchFields: [{key: metadata.name, operator: In, values: [a]}]}]}}
                """);
        create(PersistentVolumeClaim.class, """
                apiVersion: v1
                kind: PersistentVolumeClaim
                metadata: {name: data, namespace: default}
                spec: {volumeName: disk, resources: {requests: {storage: 1Gi}}}
                """);
        eventually(() -> assertThat(cluster.known(PersistentVolume.class).all()).hasSize(1));
        eventually(() ->
                assertThat(cluster.known(PersistentVolumeClaim.class).all()).hasSize(1));
    }

    private void createPod(String name, boolean hasController, long seconds, String volume) {
        create(Pod.class, """
                apiVersion: v1
                kind: Pod
                metadata:
                  name: %s
                  namespace: default
                  ownerReferences: [{apiVersion: example.com/v1, kind: Shop, name: shop, uid: shop, controller: %b}]
                spec:
                  nodeName: a
                  containers: [{name: main, image: shop, volumeMounts: [{name: data, mountPath: /data}]}]
                  tolerations: [{key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: %d}]
                  volumes: [%s]
                """.formatted(name, hasController, seconds, volume));
    }

    private <T extends HasMetadata> void create(Class<T> kind, String yaml) {
        cluster.api.create(cluster.client.getKubernetesSerialization().unmarshal(yaml, kind));
    }
}
