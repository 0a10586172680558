package io.kvorum.server.config;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * What the machine says about itself where the operator said nothing.
 *
 * @param hostName in lower case
 * @param address finds the address of the interface with the default route; asked only when needed
 * @param nodeId eight hex digits that this machine keeps; made up when first asked for
 * @param addressOfInterface a network card's own IPv4 address, by the card's name
 */
public record Machine(
        String hostName,
        Supplier<String> address,
        Supplier<String> nodeId,
        Function<String, Optional<String>> addressOfInterface) {
    /** One whose cards have no names. */
    public Machine(String hostName, Supplier<String> address, Supplier<String> nodeId) {
        this(hostName, address, nodeId, _ -> Optional.empty());
    }
}
