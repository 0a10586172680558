package io.kvorum.server.host;

import io.kvorum.files.Directories;
import io.kvorum.model.Sha256;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * The properties that tell a host from another one with a copy of its disk.
 *
 * @param board a checksum of the board's serial number or UUID; empty if it has none
 * @param macs the MAC addresses that are not random
 * @param address the node's IP address, because some boards report a new MAC address as permanent at each boot
 */
record Hardware(String board, List<String> macs, String address) {
    private static final String RANDOM_MAC = "1";

    /** @param sys the mount point of sysfs */
    static Hardware read(Path sys, String address) {
        String serial = text(sys.resolve("class/dmi/id/product_uuid"))
                + text(sys.resolve("firmware/devicetree/base/serial-number"));
        String own = interfaceWith(address);
        List<String> macs = devices(sys.resolve("class/net")).stream()
                .filter(device -> Files.exists(device.resolve("device")) || device.endsWith(own))
                .filter(device -> !text(device.resolve("addr_assign_type")).equals(RANDOM_MAC))
                .map(device -> text(device.resolve("address")))
                .filter(mac -> mac.matches("[0-9a-f:]{17}") && !mac.equals("00:00:00:00:00:00"))
                .sorted()
                .toList();
        return new Hardware(serial.isEmpty() ? "" : Sha256.hex(serial), macs, address);
    }

    /** Returns false if the difference could have another cause. */
    boolean isOtherThan(Hardware other) {
        return (!board.isEmpty() && !other.board.isEmpty() && !board.equals(other.board))
                || (!macs.isEmpty() && !other.macs.isEmpty() && !sharesMac(other) && !address.equals(other.address));
    }

    boolean sharesMac(Hardware other) {
        return !Collections.disjoint(macs, other.macs);
    }

    /** Returns an ID that a reinstallation does not change. */
    String id() {
        return Sha256.hex(board + (macs.isEmpty() ? address : macs.toString())).substring(0, 16);
    }

    private static String interfaceWith(String address) {
        try {
            return Optional.ofNullable(NetworkInterface.getByInetAddress(InetAddress.ofLiteral(address)))
                    .map(NetworkInterface::getName)
                    .orElse("");
        } catch (SocketException _) {
            return "";
        }
    }

    private static List<Path> devices(Path directory) {
        try {
            return Directories.names(directory).stream().map(directory::resolve).toList();
        } catch (IOException _) {
            return List.of();
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).strip();
        } catch (IOException _) {
            return "";
        }
    }
}
