package io.kvorum.network.overlay;

import io.kvorum.network.Command;
import io.kvorum.network.CommandFailed;
import java.time.Duration;
import java.util.List;

/** The VXLAN device flannel.1. Not thread-safe. */
final class VxlanDevice {
    static final String NAME = "flannel.1";
    static final int NETWORK = 1;
    static final int PORT = 8472;
    private static final Duration DEADLINE = Duration.ofSeconds(10);

    private VxlanDevice() {}

    /** Creates the device, or recreates it if its uplink changed. Returns its MAC address, which is kept if possible. */
    static String ensure(OverlayConfig config, Uplink uplink, String podCidr) {
        String found = list();
        if (!isRight(found, config, uplink)) {
            if (!found.isEmpty()) {
                ip("link", "delete", NAME);
            }
            make(config, uplink, podCidr);
        }
        int mtu = uplink.mtuBytes() - config.backend().headerBytes();
        ip("link", "set", NAME, "mtu", Integer.toString(mtu), "up");
        String own = podCidr.substring(0, podCidr.indexOf('/')) + "/32";
        Command.Outcome addresses = Command.of(DEADLINE, "ip", "-o", "-4", "address", "show", "dev", NAME)
                .run();
        if (!addresses.output().contains(" " + own + " ")) {
            ip("address", "flush", "dev", NAME);
            ip("address", "replace", own, "dev", NAME);
        }
        return currentHardwareAddress();
    }

    /** Lists nothing if the device does not exist. */
    private static String list() {
        return Command.of(DEADLINE, "ip", "-d", "-o", "link", "show", "dev", NAME)
                .run()
                .output();
    }

    private static boolean isRight(String found, OverlayConfig config, Uplink uplink) {
        return found.contains(" vxlan id " + NETWORK + " ")
                && found.contains(" local " + config.nodeAddress() + " ")
                && found.contains(" dev " + uplink.device() + " ")
                && found.contains(" dstport " + PORT + " ");
    }

    /** Creates the device. It is not an error if a command left by a killed process creates the device concurrently. */
    private static void make(OverlayConfig config, Uplink uplink, String podCidr) {
        try {
            ip(
                    "link",
                    "add",
                    NAME,
                    "address",
                    hardwareAddress(config.nodeAddress(), podCidr),
                    "type",
                    "vxlan",
                    "id",
                    Integer.toString(NETWORK),
                    "local",
                    config.nodeAddress(),
                    "dev",
                    uplink.device(),
                    "dstport",
                    Integer.toString(PORT),
                    "nolearning");
        } catch (CommandFailed rejected) {
            if (!isRight(list(), config, uplink)) {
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

    private static String currentHardwareAddress() {
        String listed =
                Command.of(DEADLINE, "ip", "-o", "link", "show", "dev", NAME).runOrThrow();
        List<String> words = List.of(listed.split("\\s+"));
        return words.get(words.indexOf("link/ether") + 1);
    }

    static void remove() {
        Command.of(DEADLINE, "ip", "link", "delete", NAME).run();
    }

    private static void ip(String... words) {
        String[] command = new String[words.length + 1];
        command[0] = "ip";
        System.arraycopy(words, 0, command, 1, words.length);
        Command.of(DEADLINE, command).runOrThrow();
    }
}
