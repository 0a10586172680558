package io.kvorum.server.config;

import io.kvorum.model.IpFamily;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Properties of the host that serve as defaults for unset options.
 *
 * @param hostName in lower case
 * @param address detects the node's address, on the interface of {@code --flannel-iface} if that is set; called only when needed
 * @param nodeId eight hex digits that are stored on this host; generated on first use
 */
public record HostInfo(String hostName, Function<IpFamily, Optional<String>> address, Supplier<String> nodeId) {
    /** Creates a host with one address. */
    public HostInfo(String hostName, Supplier<String> address, Supplier<String> nodeId) {
        this(hostName, family -> Optional.of(address.get()).filter(family::includes), nodeId);
    }
}
