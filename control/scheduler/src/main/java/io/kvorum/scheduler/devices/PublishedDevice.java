package io.kvorum.scheduler.devices;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.resource.v1.Device;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceToleration;
import io.fabric8.kubernetes.api.model.resource.v1.ResourceSliceSpec;
import io.kvorum.client.objects.NodeSelectors;
import io.kvorum.client.objects.Tolerations;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A device of a pool, and where it can be used. Immutable. */
record PublishedDevice(DeviceId id, Device device, ResourceSliceSpec slice) {
    /** The nodes that can access a device: one node, those that match a selector, or all. */
    private record Place(String node, Optional<NodeSelector> nodes, boolean everywhere) {
        static Place of(String node, NodeSelector nodes, Boolean everywhere) {
            return new Place(node == null ? "" : node, Optional.ofNullable(nodes), Boolean.TRUE.equals(everywhere));
        }
    }

    static boolean isReachable(ResourceSliceSpec slice, Node node) {
        return Boolean.TRUE.equals(slice.getPerDeviceNodeSelection()) || isReachable(place(slice), node);
    }

    private static Place place(ResourceSliceSpec slice) {
        return Place.of(slice.getNodeName(), slice.getNodeSelector(), slice.getAllNodes());
    }

    private static boolean isReachable(Place place, Node node) {
        return place.everywhere()
                || node.getMetadata().getName().equals(place.node())
                || place.nodes()
                        .filter(selector -> NodeSelectors.matches(selector, node))
                        .isPresent();
    }

    private Place place() {
        return Boolean.TRUE.equals(slice.getPerDeviceNodeSelection())
                ? Place.of(device.getNodeName(), device.getNodeSelector(), device.getAllNodes())
                : place(slice);
    }

    boolean isReachable(Node node) {
        return isReachable(place(), node);
    }

    /** Returns true if an allocation of the device is restricted to the node for which it was made. */
    boolean isBoundToNode() {
        return !place().node().isEmpty() || Boolean.TRUE.equals(device.getBindsToNode());
    }

    Optional<NodeSelector> nodes() {
        return place().nodes();
    }

    /** Returns false for devices with unsupported features: sharing by consumable capacity, and binding conditions. */
    boolean isSupported() {
        return !Boolean.TRUE.equals(device.getAllowMultipleAllocations())
                && device.getBindingConditions().isEmpty();
    }

    boolean isTolerated(List<DeviceToleration> tolerations) {
        List<Toleration> all = tolerations.stream()
                .map(each -> new Toleration(
                        each.getEffect(),
                        each.getKey(),
                        each.getOperator(),
                        each.getTolerationSeconds(),
                        each.getValue()))
                .toList();
        return device.getTaints().stream()
                .filter(taint -> "NoSchedule".equals(taint.getEffect()) || "NoExecute".equals(taint.getEffect()))
                .allMatch(taint -> Tolerations.tolerate(
                        all, new Taint(taint.getEffect(), taint.getKey(), null, taint.getValue())));
    }

    /** Looks up a value by its qualified name. A name without a domain is in the driver's domain. */
    <T> Optional<T> named(Map<String, T> values, String qualifiedName) {
        String ofDriver = id.driver() + "/";
        return values == null
                ? Optional.empty()
                : Optional.ofNullable(values.get(qualifiedName))
                        .or(() -> qualifiedName.startsWith(ofDriver)
                                ? Optional.ofNullable(values.get(qualifiedName.substring(ofDriver.length())))
                                : Optional.ofNullable(values.get(ofDriver + qualifiedName)));
    }
}
