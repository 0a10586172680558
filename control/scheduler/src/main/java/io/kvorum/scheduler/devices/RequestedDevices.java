package io.kvorum.scheduler.devices;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.resource.v1.CapacityRequirements;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSelector;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceSubRequest;
import io.fabric8.kubernetes.api.model.resource.v1.DeviceToleration;
import io.fabric8.kubernetes.api.model.resource.v1.ExactDeviceRequest;
import java.util.List;
import java.util.Map;

/**
 * A device request of a claim, or one of its subrequests. Immutable.
 *
 * @param name as in allocation results: {@code request} or {@code request/subrequest}
 * @param count ignored if all devices are requested
 */
record RequestedDevices(
        String name,
        String deviceClass,
        List<DeviceSelector> selectors,
        boolean isAll,
        int count,
        boolean isAdmin,
        List<DeviceToleration> tolerations,
        Map<String, Quantity> capacity) {

    /** In the order of preference. */
    static List<RequestedDevices> of(DeviceRequest request) {
        return request.getExactly() == null
                ? request.getFirstAvailable().stream()
                        .map(each -> of(request.getName(), each))
                        .toList()
                : List.of(of(request.getName(), request.getExactly()));
    }

    private static RequestedDevices of(String name, ExactDeviceRequest exact) {
        return new RequestedDevices(
                name,
                exact.getDeviceClassName(),
                exact.getSelectors(),
                isAll(exact.getAllocationMode()),
                count(exact.getCount()),
                Boolean.TRUE.equals(exact.getAdminAccess()),
                exact.getTolerations(),
                requests(exact.getCapacity()));
    }

    private static RequestedDevices of(String request, DeviceSubRequest one) {
        return new RequestedDevices(
                request + "/" + one.getName(),
                one.getDeviceClassName(),
                one.getSelectors(),
                isAll(one.getAllocationMode()),
                count(one.getCount()),
                false,
                one.getTolerations(),
                requests(one.getCapacity()));
    }

    /** Returns true if the allocation mode requests all devices. An unknown mode is an error and must not be guessed. */
    private static boolean isAll(String mode) {
        return switch (mode == null ? "ExactCount" : mode) {
            case "All" -> true;
            case "ExactCount" -> false;
            default -> throw new AllocationFailed("unknown allocation mode \"%s\"".formatted(mode));
        };
    }

    private static int count(Long count) {
        return count == null ? 1 : Math.clamp(count, 0, Integer.MAX_VALUE);
    }

    private static Map<String, Quantity> requests(CapacityRequirements capacity) {
        return capacity == null || capacity.getRequests() == null ? Map.of() : capacity.getRequests();
    }

    /** Returns true if a constraint or configuration with these request names applies to this request; an empty list applies to all. */
    boolean isAmong(List<String> requests) {
        int slash = name.indexOf('/');
        return requests.isEmpty()
                || requests.contains(name)
                || (slash > 0 && requests.contains(name.substring(0, slash)));
    }
}
