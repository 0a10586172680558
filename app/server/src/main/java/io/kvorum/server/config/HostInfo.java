package io.kvorum.server.config;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Properties of the host that serve as defaults for unset options.
 *
 * @param hostName in lower case
 * @param address finds the address of the default route's interface; called only when needed
 * @param nodeId eight hex digits that are stored on this host; generated on first use
 * @param addressOfInterface finds a network interface's own IPv4 address by its name
 */
public record HostInfo(
        String hostName,
        Supplier<String> address,
        Supplier<String> nodeId,
        Function<String, Optional<String>> addressOfInterface) {
    /** Creates a host without named network interfaces. */
    public HostInfo(String hostName, Supplier<String> address, Supplier<String> nodeId) {
        this(hostName, address, nodeId, _ -> Optional.empty());
    }
}
