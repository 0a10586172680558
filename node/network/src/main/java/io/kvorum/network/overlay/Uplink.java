package io.kvorum.network.overlay;

import io.kvorum.network.kernel.HostNetwork;
import io.kvorum.network.kernel.NetworkDevice;
import java.util.Optional;
import java.util.stream.Stream;

/** The network interface and the local address that carry the overlay's packets. */
record Uplink(String device, String address, int mtuBytes) {

    /**
     * Prefers the public address if this host has it.
     *
     * @throws UplinkUnknown if no device has the node's address
     */
    static Uplink of(OverlayConfig config) {
        HostNetwork host = HostNetwork.read();
        return Stream.of(config.publicAddress(), config.nodeAddress())
                .distinct()
                .flatMap(address -> with(host, address).stream())
                .findFirst()
                .orElseThrow(() -> new UplinkUnknown(config.nodeAddress()));
    }

    private static Optional<Uplink> with(HostNetwork host, String address) {
        return host.find(address)
                .map(HostNetwork.Address::link)
                .flatMap(name -> NetworkDevice.find(name).map(device -> new Uplink(name, address, device.mtuBytes())));
    }
}
