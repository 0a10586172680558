package io.kvorum.scheduler.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaimBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSlice;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AllocatorTest {
    private static final Node NODE = new NodeBuilder()
            .withNewMetadata()
            .withName("a")
            .addToLabels("zone", "hall")
            .endMetadata()
            .build();
    private static final DeviceClass CARDS = read(
            "{kind: DeviceClass, apiVersion: resource.k8s.io/v1, metadata: {name: card}, spec: {selectors: [{cel: {expression: card}}],"
                    + " config: [{opaque: {driver: d.example.com, parameters: {mode: fast}}}]}}",
            DeviceClass.class);
    private static final String FOUR_CARDS = """
            {name: card-0, attributes: {root: {string: left}}, capacity: {memory: {value: 8Gi}}},
            {name: card-1, attributes: {root: {string: right}}, capacity: {memory: {value: 16Gi}}},
            {name: card-2, attributes: {root: {string: right}}, capacity: {memory: {value: 16Gi}}},
            {name: card-3, attributes: {root: {string: left}}, taints: [{key: broken, effect: NoSchedule}]}""";

    private static <T extends HasMetadata> T read(String yaml, Class<T> kind) {
        return Serialization.unmarshal("---\n" + yaml, kind);
    }

    private static ResourceSlice slice(String name, int generation, int slices, String content) {
        return read(
                "{kind: ResourceSlice, apiVersion: resource.k8s.io/v1, metadata: {name: %s}, spec: {driver: d.example.com, nodeName: a,"
                                .formatted(name)
                        + " pool: {name: a, generation: %d, resourceSliceCount: %d}, %s}}"
                                .formatted(generation, slices, content),
                ResourceSlice.class);
    }

    private static ResourceClaim claim(String devices) {
        return read(
                "{kind: ResourceClaim, apiVersion: resource.k8s.io/v1, metadata: {name: c, namespace: n}, spec: {devices: {%s}}}"
                        .formatted(devices),
                ResourceClaim.class);
    }

    private static Optional<AllocationResult> allocate(
            List<ResourceSlice> slices, ResourceClaim claim, ResourceClaim... others) {
        DeviceInventory offers = new DeviceInventory(
                DevicePools.of(slices),
                Map.of("card", CARDS),
                (expression, _, device) -> device.getName().startsWith(expression));
        return Allocator.allocate(List.of(claim), NODE, offers, List.of(others))
                .map(results -> results.values().iterator().next());
    }

    private static List<String> devices(String request, ResourceClaim... others) {
        return names(allocate(List.of(slice("s", 1, 1, "devices: [" + FOUR_CARDS + "]")), claim(request), others));
    }

    private static List<String> names(Optional<AllocationResult> result) {
        return result.map(each -> each.getDevices().getResults().stream()
                        .map(device -> device.getRequest() + "=" + device.getDevice())
                        .toList())
                .orElse(List.of());
    }

    private static ResourceClaim holding(String device) {
        return new ResourceClaimBuilder(claim(""))
                .withNewStatus()
                .withNewAllocation()
                .withNewDevices()
                .addToResults(new DeviceRequestAllocationResult(
                        null, null, null, null, device, "d.example.com", "a", "r", null, null, null))
                .endDevices()
                .endAllocation()
                .endStatus()
                .build();
    }

    @Test
    void claimGetsFreeDevicesThatMatchItsClassAndSelectors() {
        String one = "requests: [{name: r, exactly: {deviceClassName: card}}]";

        assertThat(devices(one)).containsExactly("r=card-0");
        assertThat(devices(one, holding("card-0"))).containsExactly("r=card-1");
        assertThat(
                        devices(
                                "requests: [{name: r, exactly: {deviceClassName: card, selectors: [{cel: {expression: card-2}}]}}]"))
                .containsExactly("r=card-2");
        assertThat(devices("requests: [{name: r, exactly: {deviceClassName: card, count: 4}}]"))
                .isEmpty();
    }

    @Test
    void claimAboveTheDeviceLimitIsNotAllocated() {
        for (long count : List.of(33L, 1L << 40)) {
            String request = "requests: [{name: r, exactly: {deviceClassName: card, count: " + count + "}}]";
            assertThat(allocate(List.of(cards(40)), claim(request))).isEmpty();
        }
    }

    @Test
    void excessiveSearchIsAborted() {
        ResourceClaim claim = claim("requests: [{name: r, exactly: {deviceClassName: card, count: 15}},"
                + " {name: s, exactly: {deviceClassName: card, count: 16}}]");

        assertThatThrownBy(() -> allocate(List.of(cards(30)), claim))
                .isInstanceOf(AllocationFailed.class)
                .hasMessageContaining("too many device combinations");
    }

    private static ResourceSlice cards(int count) {
        String all = IntStream.range(0, count)
                .mapToObj(number -> "{name: card-" + number + "}")
                .collect(Collectors.joining(","));
        return slice("s", 1, 1, "devices: [" + all + "]");
    }

    @Test
    void taintedDeviceRequiresAToleration() {
        assertThat(devices("requests: [{name: r, exactly: {deviceClassName: card, count: 4,"
                        + " tolerations: [{key: broken, operator: Exists}]}}]"))
                .hasSize(4);
    }

    @Test
    void searchBacktracksUntilAllConstraintsHold() {
        String two =
                "requests: [{name: r, exactly: {deviceClassName: card, count: 2}}], constraints: [{%s: d.example.com/root}]";

        assertThat(devices(two.formatted("matchAttribute"))).containsExactly("r=card-1", "r=card-2");
        assertThat(devices(two.formatted("distinctAttribute"))).containsExactly("r=card-0", "r=card-1");
        assertThat(devices(two.formatted("matchAttribute"), holding("card-2"))).isEmpty();
    }

    @Test
    void firstAvailableSubrequestIsChosen() {
        assertThat(devices("requests: [{name: r, firstAvailable: ["
                        + "{name: large, deviceClassName: card, capacity: {requests: {memory: 32Gi}}},"
                        + "{name: small, deviceClassName: card, capacity: {requests: {memory: 10Gi}}}]}]"))
                .containsExactly("r/small=card-1");
    }

    @Test
    void allocationModeAllGetsAllDevicesOrNone() {
        String all = "requests: [{name: r, exactly: {deviceClassName: card, allocationMode: All}}]";

        assertThat(devices(all)).containsExactly("r=card-0", "r=card-1", "r=card-2");
        assertThat(devices(all, holding("card-1"))).isEmpty();
        assertThatThrownBy(() ->
                        allocate(List.of(slice("s", 1, 1, "devices: []"), slice("t", 2, 2, "devices: []")), claim(all)))
                .isInstanceOf(AllocationFailed.class)
                .hasMessageContaining("pool a is being updated");
    }

    @Test
    void adminAccessDoesNotConsumeDevices() {
        String admin = "requests: [{name: r, exactly: {deviceClassName: card, adminAccess: true}}]";

        assertThat(devices(admin, holding("card-0"))).containsExactly("r=card-0");
    }

    @Test
    void onlyTheNewestPoolGenerationIsUsed() {
        List<ResourceSlice> slices = List.of(
                slice("old", 1, 1, "devices: [{name: card-old}]"), slice("new", 2, 1, "devices: [{name: card-new}]"));

        assertThat(names(allocate(slices, claim("requests: [{name: r, exactly: {deviceClassName: card}}]"))))
                .containsExactly("r=card-new");
    }

    @Test
    void partitionsDoNotExceedTheSharedCounters() {
        List<ResourceSlice> slices = List.of(
                slice("counters", 1, 2, "sharedCounters: [{name: whole, counters: {memory: {value: 16Gi}}}]"),
                slice("parts", 1, 2, """
                        devices: [
                        {name: card-half, consumesCounters: [{counterSet: whole, counters: {memory: {value: 8Gi}}}]},
                        {name: card-most, consumesCounters: [{counterSet: whole, counters: {memory: {value: 12Gi}}}]},
                        {name: card-rest, consumesCounters: [{counterSet: whole, counters: {memory: {value: 8Gi}}}]}]"""));

        assertThat(names(allocate(slices, claim("requests: [{name: r, exactly: {deviceClassName: card, count: 2}}]"))))
                .containsExactly("r=card-half", "r=card-rest");
        assertThat(names(allocate(
                        slices,
                        claim("requests: [{name: r, exactly: {deviceClassName: card}}]"),
                        holding("card-most"))))
                .isEmpty();
    }

    @Test
    void allocationIncludesTheDriverConfigurationAndTheNodeSelector() {
        AllocationResult result = allocate(
                        List.of(slice("s", 1, 1, "devices: [" + FOUR_CARDS + "]")),
                        claim(
                                "requests: [{name: r, exactly: {deviceClassName: card}}],"
                                        + " config: [{requests: [other], opaque: {driver: x.example.com}}, {opaque: {driver: d.example.com}}]"))
                .orElseThrow();

        assertThat(result.getDevices().getConfig())
                .extracting(each -> each.getSource() + " " + each.getRequests())
                .containsExactly("FromClass [r]", "FromClaim []");
        assertThat(result.getNodeSelector()
                        .getNodeSelectorTerms()
                        .getFirst()
                        .getMatchFields()
                        .getFirst()
                        .getValues())
                .containsExactly("a");
    }
}
