package io.kvorum.kubelet.claims;

import io.kvorum.kubelet.plugin.WireMessage;
import java.util.List;

/**
 * A device that its DRA driver has prepared.
 *
 * @param requests the claim's requests that it satisfies; empty for all
 * @param names its CDI device names
 */
record PreparedDevice(List<String> requests, List<String> names) {
    static PreparedDevice of(WireMessage device) {
        return new PreparedDevice(device.texts(1), device.texts(4));
    }

    /** @param request the request name in a container, without a subrequest; empty for the whole claim */
    boolean isFor(String request) {
        return request.isEmpty()
                || requests.isEmpty()
                || requests.stream().anyMatch(each -> each.equals(request) || each.startsWith(request + "/"));
    }
}
