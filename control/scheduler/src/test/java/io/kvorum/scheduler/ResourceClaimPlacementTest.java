package io.kvorum.scheduler;

import static io.kvorum.scheduler.Sample.node;
import static io.kvorum.scheduler.Sample.pod;
import static io.kvorum.scheduler.Sample.view;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NodeSelectorBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodResourceClaim;
import io.fabric8.kubernetes.api.model.PodResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClassBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceBuilder;
import io.kvorum.client.ObjectKey;
import io.kvorum.scheduler.devices.DeviceInventory;
import io.kvorum.scheduler.devices.DevicePools;
import io.kvorum.scheduler.placement.Placement;
import io.kvorum.scheduler.state.ClusterState;
import io.kvorum.scheduler.state.DevicesView;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ResourceClaimPlacementTest {
    private static final PodResourceClaim NAMED = new PodResourceClaimBuilder()
            .withName("gpu")
            .withResourceClaimName("card")
            .build();
    private static final PodResourceClaim FROM_TEMPLATE = new PodResourceClaimBuilder()
            .withName("gpu")
            .withResourceClaimTemplateName("cards")
            .build();

    @Test
    void aPodWithoutItsClaimWaits() {
        assertThat(outcome(claiming(NAMED)))
                .isEqualTo("0/2 nodes are available: resourceclaim.resource.k8s.io \"card\" not found.");
    }

    @Test
    void podIsPlacedWhereItsClaimCanBeAllocated() {
        assertThat(outcome(claiming(NAMED), wanting("card", "gpu", 1))).isEqualTo("runs on b");
        assertThat(outcome(claiming(NAMED), wanting("card", "gpu", 2)))
                .isEqualTo("0/2 nodes are available: 2 cannot allocate all claims.");
    }

    @Test
    void podReportsTheMissingDeviceClass() {
        assertThat(outcome(claiming(NAMED), wanting("card", "tpu", 1)))
                .isEqualTo("0/2 nodes are available: 2 request main: device class tpu does not exist.");
    }

    @Test
    void adminAccessRequiresALabelledNamespace() {
        ResourceClaim claim = new ResourceClaimBuilder(wanting("card", "gpu", 1))
                .editSpec()
                .editDevices()
                .editFirstRequest()
                .editExactly()
                .withAdminAccess(true)
                .endExactly()
                .endRequest()
                .endDevices()
                .endSpec()
                .build();

        assertThat(outcome(claiming(NAMED), claim)).contains("resource.kubernetes.io/admin-access=true");
    }

    @Test
    void podIsPlacedWhereItsAllocatedDevicesAre() {
        assertThat(outcome(claiming(NAMED), allocated("card", "b"))).isEqualTo("runs on b");
        assertThat(outcome(claiming(NAMED), allocated("card", "elsewhere")))
                .isEqualTo("0/2 nodes are available: 2 resourceclaim not available on the node.");
    }

    @Test
    void podWaitsUntilItsClaimIsCreatedFromTheTemplate() {
        assertThat(outcome(claiming(FROM_TEMPLATE)))
                .isEqualTo("0/2 nodes are available: pod \"default/p\": ResourceClaim not created yet.");
        assertThat(outcome(given(claiming(FROM_TEMPLATE), "p-gpu-x7k2p"), allocated("p-gpu-x7k2p", "a")))
                .isEqualTo("runs on a");
    }

    @Test
    void podWhoseTemplateNeedsNoClaimIsScheduled() {
        assertThat(outcome(given(claiming(FROM_TEMPLATE), null))).startsWith("runs on ");
    }

    private static String outcome(Pod pod, ResourceClaim... claims) {
        ClusterState cluster = Sample.cluster(
                new DevicesView(
                        Arrays.stream(claims).collect(Collectors.toMap(ObjectKey::of, Function.identity())),
                        Set.of(),
                        new DeviceInventory(
                                DevicePools.of(List.of(slice("b", "gpu-0"))),
                                Map.of("gpu", deviceClass("gpu")),
                                (expression, _, device) -> device.getName().startsWith(expression))),
                view(node("a", "4", "8Gi")),
                view(node("b", "4", "8Gi")));
        return switch (Sample.choose(pod, cluster)) {
            case Placement.On on -> "runs on " + on.node();
            case Placement.Blocked blocked -> blocked.message();
            case Placement.Nowhere nowhere -> nowhere.message();
        };
    }

    static Pod claiming(PodResourceClaim reference) {
        return new PodBuilder(pod("p", "1"))
                .editSpec()
                .withResourceClaims(reference)
                .endSpec()
                .build();
    }

    private static Pod given(Pod pod, @Nullable String claim) {
        return new PodBuilder(pod)
                .withNewStatus()
                .addNewResourceClaimStatus()
                .withName("gpu")
                .withResourceClaimName(claim)
                .endResourceClaimStatus()
                .endStatus()
                .build();
    }

    static Pod claiming(String claim) {
        return new PodBuilder(pod(claim, "1"))
                .editSpec()
                .addNewResourceClaim()
                .withName("gpu")
                .withResourceClaimName(claim)
                .endResourceClaim()
                .endSpec()
                .build();
    }

    static DeviceClass deviceClass(String name) {
        return new DeviceClassBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .addNewSelector()
                .withNewCel(name)
                .endSelector()
                .endSpec()
                .build();
    }

    static ResourceSlice slice(String node, String... devices) {
        return new ResourceSliceBuilder()
                .withNewMetadata()
                .withName(node + "-cards")
                .endMetadata()
                .withNewSpec()
                .withDriver("cards.example.com")
                .withNodeName(node)
                .withNewPool(1L, node, 1L)
                .withDevices(Arrays.stream(devices)
                        .map(name -> new DeviceBuilder().withName(name).build())
                        .toList())
                .endSpec()
                .build();
    }

    static ResourceClaim wanting(String name, String deviceClass, long count) {
        return new ResourceClaimBuilder(claim(name))
                .withNewSpec()
                .withNewDevices()
                .addNewRequest()
                .withName("main")
                .withNewExactly()
                .withDeviceClassName(deviceClass)
                .withCount(count)
                .endExactly()
                .endRequest()
                .endDevices()
                .endSpec()
                .build();
    }

    static ResourceClaim claim(String name) {
        return new ResourceClaimBuilder()
                .withNewMetadata()
                .withNamespace("default")
                .withName(name)
                .endMetadata()
                .build();
    }

    static ResourceClaim allocated(String name, String node) {
        return new ResourceClaimBuilder(claim(name))
                .withNewStatus()
                .withNewAllocation()
                .withNodeSelector(new NodeSelectorBuilder()
                        .addNewNodeSelectorTerm()
                        .addToMatchFields(new NodeSelectorRequirement("metadata.name", "In", List.of(node)))
                        .endNodeSelectorTerm()
                        .build())
                .endAllocation()
                .endStatus()
                .build();
    }
}
