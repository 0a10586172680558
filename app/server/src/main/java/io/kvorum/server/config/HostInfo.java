package io.kvorum.server.config;

import io.kvorum.model.IpFamily;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Properties of the host that serve as defaults for unset options.
 *
 * @param hostName in lower case
 * @param address finds the address of the default route's interface; called only when needed
 * @param nodeId eight hex digits that are stored on this host; generated on first use
 * @param addressOfInterface finds a network interface's own address by its name
 */
public record HostInfo(
        String hostName,
        Function<IpFamily, Optional<String>> address,
        Supplier<String> nodeId,
        BiFunction<String, IpFamily, Optional<String>> addressOfInterface) {
    /** Creates a host with one address and without named network interfaces. */
    public HostInfo(String hostName, Supplier<String> address, Supplier<String> nodeId) {
        this(
                hostName,
                family -> Optional.of(address.get()).filter(family::includes),
                nodeId,
                (_, _) -> Optional.empty());
    }
}
