package io.kvorum.kubelet.claims;

import io.kvorum.kubelet.plugin.WireMessage;
import java.util.List;

/**
 * A device that its driver has made ready.
 *
 * @param requests of the claim that it is for; none for all
 * @param names in the machine's CDI files, which say how a container gets at it
 */
record PreparedDevice(List<String> requests, List<String> names) {
    static PreparedDevice of(WireMessage device) {
        return new PreparedDevice(device.texts(1), device.texts(4));
    }

    /** @param request as a container names it, without an alternative; empty for the whole claim */
    boolean isFor(String request) {
        return request.isEmpty()
                || requests.isEmpty()
                || requests.stream().anyMatch(each -> each.equals(request) || each.startsWith(request + "/"));
    }
}
