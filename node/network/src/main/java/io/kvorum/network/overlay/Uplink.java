package io.kvorum.network.overlay;

import io.kvorum.network.kernel.NetworkDevice;
import io.kvorum.process.Command;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** The network interface and the local address that carry the overlay's packets. */
record Uplink(String device, String address, int mtuBytes) {
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    /**
     * Prefers the public address if this host has it.
     *
     * @throws UplinkUnknown if no device has the node's address
     */
    static Uplink of(OverlayConfig config) {
        return Stream.of(config.publicAddress(), config.nodeAddress())
                .distinct()
                .flatMap(address -> with(address).stream())
                .findFirst()
                .orElseThrow(() -> new UplinkUnknown(config.nodeAddress()));
    }

    private static Optional<Uplink> with(String address) {
        return Command.of(DEADLINE, "ip", "-o", "address", "show", "to", address)
                .runOrThrow()
                .lines()
                .map(line -> line.strip().split("\\s+"))
                .filter(words -> words.length > 1)
                .map(words -> words[1])
                .findFirst()
                .flatMap(name -> NetworkDevice.find(name).map(device -> new Uplink(name, address, device.mtuBytes())));
    }
}
