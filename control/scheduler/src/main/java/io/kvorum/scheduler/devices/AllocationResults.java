package io.kvorum.scheduler.devices;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorBuilder;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.AllocationResultBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceAllocationConfiguration;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceClass;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResult;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequestAllocationResultBuilder;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceClaim;
import io.kvorum.scheduler.devices.Allocator.Choice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Builds the allocation result in a claim's status, which the driver, the kubelet and the scheduler read. Pure functions. */
final class AllocationResults {
    private AllocationResults() {}

    static AllocationResult of(ResourceClaim claim, List<Choice> chosen, Node node, Map<String, DeviceClass> classes) {
        return new AllocationResultBuilder()
                .withNewDevices()
                .withResults(chosen.stream().map(AllocationResults::result).toList())
                .withConfig(configuration(claim, chosen, classes))
                .endDevices()
                .withNodeSelector(nodes(chosen, node))
                .build();
    }

    private static DeviceRequestAllocationResult result(Choice choice) {
        DeviceId id = choice.device().id();
        return new DeviceRequestAllocationResultBuilder()
                .withRequest(choice.wanted().name())
                .withDriver(id.driver())
                .withPool(id.pool())
                .withDevice(id.device())
                .withAdminAccess(choice.wanted().isAdmin() ? true : null)
                .withTolerations(choice.wanted().tolerations())
                .build();
    }

    /**
     * Returns the configuration of the allocated devices. The DeviceClasses' configuration comes first, so that the claim's
     * configuration takes precedence.
     */
    private static List<DeviceAllocationConfiguration> configuration(
            ResourceClaim claim, List<Choice> chosen, Map<String, DeviceClass> classes) {
        List<DeviceAllocationConfiguration> all = new ArrayList<>();
        chosen.stream()
                .map(Choice::wanted)
                .distinct()
                .forEach(wanted -> Optional.ofNullable(classes.get(wanted.deviceClass())).stream()
                        .flatMap(deviceClass -> deviceClass.getSpec().getConfig().stream())
                        .forEach(each -> all.add(new DeviceAllocationConfiguration(
                                each.getOpaque(), List.of(wanted.name()), "FromClass"))));
        claim.getSpec().getDevices().getConfig().stream()
                .filter(each ->
                        chosen.stream().anyMatch(choice -> choice.wanted().isAmong(each.getRequests())))
                .forEach(each ->
                        all.add(new DeviceAllocationConfiguration(each.getOpaque(), each.getRequests(), "FromClaim")));
        return all;
    }

    /** Returns a selector for the nodes that can use the chosen devices; null if every node can. */
    private static @Nullable NodeSelector nodes(List<Choice> chosen, Node node) {
        if (chosen.stream().anyMatch(choice -> choice.device().isBoundToNode())) {
            return new NodeSelectorBuilder()
                    .addNewNodeSelectorTerm()
                    .addToMatchFields(new NodeSelectorRequirement(
                            "metadata.name", "In", List.of(node.getMetadata().getName())))
                    .endNodeSelectorTerm()
                    .build();
        }
        List<NodeSelectorTerm> terms = chosen.stream()
                .flatMap(choice -> choice.device().nodes().stream())
                .flatMap(selector -> selector.getNodeSelectorTerms().stream())
                .distinct()
                .toList();
        return terms.isEmpty()
                ? null
                : new NodeSelector(List.of(new NodeSelectorTerm(
                        terms.stream()
                                .flatMap(term -> term.getMatchExpressions().stream())
                                .toList(),
                        terms.stream()
                                .flatMap(term -> term.getMatchFields().stream())
                                .toList())));
    }
}
