package io.kvorum.controllers;

import static io.kvorum.client.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.CSIDriver;
import io.fabric8.kubernetes.api.model.storage.CSIDriverBuilder;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.kvorum.client.ObjectApi;
import io.kvorum.client.ObjectKey;
import io.kvorum.client.objects.PodState;
import io.kvorum.client.volume.DriverVolumeNames;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class AttachTest {
    private static final String DRIVER = "disk.example.com";
    private static final String ON_NODE = DriverVolumeNames.onNode(DRIVER, "vol-1");

    @AutoClose
    private final TestCluster cluster = new TestCluster();

    private final ObjectApi api = cluster.api;

    AttachTest() {
        cluster.readyNode("a");
        cluster.readyNode("b");
        volume("pv", "vol-1", "data");
        claim("data", "pv");
    }

    private void volume(String name, String handle, String claim) {
        api.create(new PersistentVolumeBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .addToCapacity("storage", new Quantity("1Gi"))
                .withStorageClassName("")
                .withClaimRef(new ObjectReferenceBuilder()
                        .withNamespace("default")
                        .withName(claim)
                        .build())
                .withNewCsi()
                .withDriver(DRIVER)
                .withVolumeHandle(handle)
                .endCsi()
                .endSpec()
                .build());
    }

    private void claim(String name, String volume) {
        api.create(new PersistentVolumeClaimBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .withAccessModes("ReadWriteOnce")
                .withStorageClassName("")
                .withVolumeName(volume)
                .withNewResources()
                .addToRequests("storage", new Quantity("1Gi"))
                .endResources()
                .endSpec()
                .build());
    }

    private Pod podOn(String node) {
        return podOn(node, "data");
    }

    private Pod podOn(String node, String claim) {
        return api.create(new PodBuilder(cluster.pod("on-" + node, Map.of()))
                .editSpec()
                .withNodeName(node)
                .addNewToleration() // these nodes send no heartbeats
                .withOperator("Exists")
                .endToleration()
                .addNewVolume()
                .withName("data")
                .withNewPersistentVolumeClaim(claim, false)
                .endVolume()
                .endSpec()
                .build());
    }

    private List<String> attachedTo() {
        return cluster.client.storage().v1().volumeAttachments().list().getItems().stream()
                .map(each -> each.getSpec().getNodeName())
                .toList();
    }

    /** As the driver's attacher does. */
    private void attach(String node) {
        ObjectKey key = ObjectKey.ofCluster(DriverVolumeNames.attachment(DRIVER, "vol-1", node));
        eventually(() -> assertThat(api.find(VolumeAttachment.class, key)).isPresent());
        api.mergePatchStatus(VolumeAttachment.class, key, "{\"status\":{\"attached\":true}}");
    }

    private void use(String node, String volumes) {
        api.mergePatchStatus(
                Node.class, ObjectKey.ofCluster(node), "{\"status\":{\"volumesInUse\":%s}}".formatted(volumes));
    }

    private List<String> reasons(Pod pod) {
        return cluster.client.v1().events().inNamespace("default").list().getItems().stream()
                .filter(event -> event.getInvolvedObject()
                        .getName()
                        .equals(pod.getMetadata().getName()))
                .map(Event::getReason)
                .toList();
    }

    @Test
    void volumeFollowsItsPodAfterTheOldNodeReleasesIt() {
        Pod first = podOn("a");
        attach("a");
        eventually(() -> assertThat(api.find(Node.class, ObjectKey.ofCluster("a"))
                        .orElseThrow()
                        .getStatus()
                        .getVolumesAttached())
                .extracting(AttachedVolume::getName)
                .containsExactly(ON_NODE));
        eventually(() -> assertThat(reasons(first)).contains("SuccessfulAttachVolume"));
        use("a", "[\"" + ON_NODE + "\"]");

        api.deleteNow(first);
        Pod second = podOn("b");
        eventually(() -> assertThat(reasons(second)).contains("FailedAttachVolume"));
        assertThat(attachedTo()).containsExactly("a");

        use("a", "null");
        eventually(() -> assertThat(attachedTo()).containsExactly("b"));
    }

    @Test
    void onlyOneOfTwoCompetingNodesGetsTheVolume() {
        volume("late", "vol-2", "late");
        List<Pod> both = List.of(podOn("a", "late"), podOn("b", "late"));
        eventually(() ->
                assertThat(cluster.pods()).allMatch(pod -> PodState.phase(pod).equals("Running")));

        claim("late", "late");

        eventually(() ->
                assertThat(both.stream().flatMap(pod -> reasons(pod).stream())).contains("FailedAttachVolume"));
        assertThat(attachedTo()).hasSize(1);
    }

    @Test
    void volumesOfAnOutOfServiceNodeAreDetachedImmediately() {
        Pod pod = podOn("a");
        attach("a");
        use("a", "[\"" + ON_NODE + "\"]");

        api.mergePatch(
                Node.class,
                ObjectKey.ofCluster("a"),
                "{\"spec\":{\"taints\":[{\"key\":\"node.kubernetes.io/out-of-service\",\"effect\":\"NoExecute\"}]}}");
        api.deleteNow(pod);

        eventually(() -> assertThat(attachedTo()).isEmpty());
    }

    @Test
    void driverWithoutAttachRequiredGetsNoVolumeAttachment() {
        api.create(new CSIDriverBuilder()
                .withNewMetadata()
                .withName(DRIVER)
                .endMetadata()
                .withNewSpec()
                .withAttachRequired(false)
                .endSpec()
                .build());
        eventually(() -> assertThat(cluster.known(CSIDriver.class).find(ObjectKey.ofCluster(DRIVER)))
                .isPresent());

        Pod pod = podOn("a");

        eventually(() -> assertThat(cluster.client
                        .pods()
                        .inNamespace("default")
                        .withName(pod.getMetadata().getName())
                        .get()
                        .getStatus())
                .isNotNull());
        assertThat(attachedTo()).isEmpty();
    }
}
