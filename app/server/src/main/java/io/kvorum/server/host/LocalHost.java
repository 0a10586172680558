package io.kvorum.server.host;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.model.OperatorError;
import io.kvorum.pki.BackedUpFile;
import io.kvorum.process.Command;
import io.kvorum.process.CommandFailed;
import io.kvorum.server.config.HostInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads this host's name, IP addresses and node ID. */
public final class LocalHost {
    /** Prefixes of virtual interfaces, whose addresses cannot be the node IP. */
    private static final List<String> NOT_OURS = List.of("cni", "flannel", "veth", "docker", "kube");

    private static final Pattern LISTED = Pattern.compile(" inet6? ([0-9a-f.:]+)(/[0-9]+)?");
    private static final Duration LISTING_LIMIT = Duration.ofSeconds(10);

    private static final Path NODE_ID = Path.of("/etc/rancher/node/id");
    private static final int NODE_ID_BYTES = 4;

    private LocalHost() {}

    public static HostInfo read() {
        return new HostInfo(
                hostName(), LocalHost::address, () -> nodeId(NODE_ID, new SecureRandom()), LocalHost::addressOf);
    }

    private static String hostName() {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname"))
                    .strip()
                    .toLowerCase(Locale.ROOT);
        } catch (IOException e) {
            throw new OperatorError("cannot read the hostname; set --node-name", e);
        }
    }

    /** Returns the node ID. Uses the same file as K3s, so that a host keeps its ID and therefore its node name. */
    static String nodeId(Path file, RandomGenerator random) {
        try {
            // Administrators delete the file to give a cloned host its own name.
            BackedUpFile stored = new BackedUpFile(file, "rw-------").acceptDeletion();
            String present = stored.repair().orElse("").strip();
            if (!present.isEmpty()) {
                return present;
            }
            byte[] id = new byte[NODE_ID_BYTES];
            random.nextBytes(id);
            String text = HexFormat.of().formatHex(id);
            stored.write(text + "\n");
            return text;
        } catch (UncheckedIOException e) {
            throw new OperatorError(
                    "cannot store the node ID in %s (%s); start without --with-node-id".formatted(file, e), e);
        }
    }

    private static Optional<String> address(IpFamily family) {
        if (family == IpFamily.IPV4) {
            return addressOfDefaultRoute(family).or(LocalHost::firstAddress);
        }
        // The route's source may be a temporary address.
        return Stream.of(IpFamily.IPV6, IpFamily.IPV4)
                .flatMap(each -> addressOfDefaultRoute(each).stream())
                .flatMap(LocalHost::interfaceOf)
                .flatMap(name -> addressOf(name, family).stream())
                .findFirst()
                .or(() -> ownInterfaces()
                        .flatMap(each -> addressOf(each.getName(), family).stream())
                        .findFirst());
    }

    private static Stream<String> interfaceOf(String address) {
        return ownInterfaces()
                .filter(each -> each.inetAddresses().anyMatch(InetAddress.ofLiteral(address)::equals))
                .map(NetworkInterface::getName);
    }

    private static Stream<NetworkInterface> ownInterfaces() {
        try {
            return NetworkInterface.networkInterfaces()
                    .filter(network -> NOT_OURS.stream().noneMatch(network.getName()::startsWith));
        } catch (IOException e) {
            return Stream.empty();
        }
    }

    /** Returns the local address of the default route. Connects a datagram socket for this, which looks up the route and sends nothing. */
    private static Optional<String> addressOfDefaultRoute(IpFamily family) {
        try (var socket = new DatagramSocket()) {
            socket.connect(
                    new InetSocketAddress(InetAddress.ofLiteral(family.select("198.51.100.1", "2001:db8::1")), 9));
            InetAddress local = socket.getLocalAddress();
            return !local.isAnyLocalAddress() && !local.isLoopbackAddress()
                    ? Optional.of(IpNetwork.of(local).addressText())
                    : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Returns the address of the interface. If the default route uses this interface, the result is the same as without {@code
     * --flannel-iface}.
     */
    private static Optional<String> addressOf(String interfaceName, IpFamily family) {
        try {
            Command list = Command.of(
                    LISTING_LIMIT,
                    "ip",
                    "-o",
                    family.select("-4", "-6"),
                    "address",
                    "show",
                    "dev",
                    interfaceName,
                    "scope",
                    "global");
            List<String> addresses = addressesIn(list.run().output());
            return addressOfDefaultRoute(family)
                    .filter(addresses::contains)
                    .or(() -> addresses.stream().findFirst());
        } catch (CommandFailed e) {
            throw new OperatorError(
                    "cannot list the addresses of network interface %s; set --node-ip: %s"
                            .formatted(interfaceName, e.getMessage()),
                    e);
        }
    }

    /**
     * Returns the addresses in the order of assignment, without short-lived IPv6 ones, and with /32 and /128 addresses last: keepalived and kube-vip move those between hosts.
     *
     * @param listed the output of {@code ip -o}
     */
    static List<String> addressesIn(String listed) {
        return LISTED.matcher(listed.replaceAll("(?m)^.* inet6 .* (temporary|deprecated|dadfailed) .*$", ""))
                .results()
                .sorted(Comparator.comparing(
                        (MatchResult each) -> ("/" + IpFamily.of(each.group(1)).bits()).equals(each.group(2))))
                .map(each -> each.group(1))
                .toList();
    }

    private static Optional<String> firstAddress() {
        return ownInterfaces()
                .flatMap(NetworkInterface::inetAddresses)
                .filter(address -> address instanceof Inet4Address && !address.isLoopbackAddress())
                .map(InetAddress::getHostAddress)
                .findFirst();
    }
}
