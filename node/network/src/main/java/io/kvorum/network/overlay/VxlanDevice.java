package io.kvorum.network.overlay;

import io.kvorum.model.IpFamily;
import io.kvorum.network.IpBatch;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import java.time.Duration;
import java.util.List;

/** Creates the VXLAN device of an IP family. Stateless. */
final class VxlanDevice {
    static final int NETWORK = 1;
    static final int PORT = 8472;
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private VxlanDevice() {}

    static String name(IpFamily family) {
        return family.select("flannel.1", "flannel-v6.1");
    }

    /** Creates the device, or recreates it if its uplink changed. Returns its MAC address, which is kept if possible. */
    static String ensure(OverlayConfig config, Uplink uplink, String podCidr) {
        String name = name(config.family());
        String found = list(name);
        if (!isRight(found, uplink)) {
            if (!found.isEmpty()) {
                IpBatch.run(List.of("link delete " + name));
            }
            create(name, uplink, hardwareAddress(config.publicAddress(), podCidr));
        }
        return OverlayLinks.device(name).mac();
    }

    /** Lists nothing if the device does not exist. */
    private static String list(String name) {
        return Command.of(DEADLINE, "ip", "-d", "-o", "link", "show", "dev", name)
                .run()
                .output();
    }

    private static boolean isRight(String found, Uplink uplink) {
        return found.contains(" vxlan id " + NETWORK + " ")
                && found.contains(" local " + uplink.address() + " ")
                && found.contains(" dev " + uplink.device() + " ")
                && found.contains(" dstport " + PORT + " ");
    }

    /** It is not an error if a command left by a killed process creates the device concurrently. */
    private static void create(String name, Uplink uplink, String mac) {
        try {
            IpBatch.run(List.of("link add %s address %s type vxlan id %d local %s dev %s dstport %d nolearning"
                    .formatted(name, mac, NETWORK, uplink.address(), uplink.device(), PORT)));
        } catch (CommandFailed rejected) {
            if (!isRight(list(name), uplink)) {
                throw rejected;
            }
        }
    }

    /**
     * Derives a locally administered MAC address from the IP addresses, so that a recreated device has the MAC address that other nodes
     * already know.
     */
    static String hardwareAddress(String nodeAddress, String podCidr) {
        int mixed = (nodeAddress + " " + podCidr).hashCode();
        int more = (podCidr + " " + nodeAddress).hashCode();
        return "02:%02x:%02x:%02x:%02x:%02x"
                .formatted(
                        more & 0xff, (mixed >>> 24) & 0xff, (mixed >>> 16) & 0xff, (mixed >>> 8) & 0xff, mixed & 0xff);
    }
}
