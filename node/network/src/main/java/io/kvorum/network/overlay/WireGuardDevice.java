package io.kvorum.network.overlay;

import io.kvorum.model.IpFamily;
import io.kvorum.model.UrlHost;
import io.kvorum.network.NetworkUpdateFailed;
import io.kvorum.network.kernel.NetworkDevice;
import io.kvorum.process.Command;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The WireGuard device of an IP family: the kernel's, or that of a wireguard-go that outlives this process. Not thread-safe. */
final class WireGuardDevice {
    private static final Logger LOG = LoggerFactory.getLogger(WireGuardDevice.class);
    private static final Duration DEADLINE = Duration.ofSeconds(20);

    static final int IPV4_PORT = 51820;
    static final int IPV6_PORT = 51821;

    /** A session ends this long after its handshake. */
    private static final long SESSION_SECONDS = 180;

    /** The process gets none of the node's secrets, and exits when its device is deleted. */
    private static final String START_USERSPACE = """
            cd /
            env -i PATH="$PATH" setsid wireguard-go --foreground "$0" </dev/null >/dev/null 2>&1 &
            until wg show "$0" listen-port >/dev/null 2>&1; do kill -0 $! && sleep 0.05 || exit; done
            """;

    private final IpFamily family;
    private final WireGuardKey key;

    /** Creates the device if it is missing. */
    WireGuardDevice(OverlayConfig config) {
        this.family = config.family();
        this.key = WireGuardKey.ensure(config.keyFile());
        String name = name(family);
        if (NetworkDevice.find(name).isEmpty()
                && !Command.of(DEADLINE, "ip", "link", "add", name, "type", "wireguard")
                        .run()
                        .succeeded()) {
            if (!Command.of(DEADLINE, "sh", "-c", START_USERSPACE, name).run().succeeded()) {
                throw new NetworkUpdateFailed(
                        "failed to create %s; load the kernel module wireguard, or tun for wireguard-go"
                                .formatted(name));
            }
            LOG.atInfo().addKeyValue("device", name).log("started wireguard-go, because the kernel has no WireGuard");
        }
    }

    static String name(IpFamily family) {
        return family.select("flannel-wg", "flannel-wg-v6");
    }

    static int port(IpFamily family) {
        return family.select(IPV4_PORT, IPV6_PORT);
    }

    String publicKey() {
        return key.publicKey();
    }

    /**
     * Replaces the peers, and keeps their sessions. Nodes with the same key form one peer, so a node that copies a key only sends its own
     * traffic to the key's owner.
     *
     * @param before the peers of the last call, by pod CIDR
     */
    void connect(Map<String, Peer> before, Collection<Peer> peers) {
        Set<String> inSession = peersInSession();
        var text =
                new StringBuilder("[Interface]\nPrivateKey=%s\nListenPort=%d\n".formatted(key.secret(), port(family)));
        peers.stream()
                .filter(peer -> !peer.identity().equals(key.publicKey()))
                .collect(Collectors.groupingBy(Peer::identity, TreeMap::new, Collectors.toList()))
                .forEach((publicKey, nodes) -> {
                    Peer first = nodes.getFirst();
                    text.append("[Peer]\nPublicKey=%s\nPersistentKeepalive=25\nAllowedIPs=%s\n"
                            .formatted(
                                    publicKey, nodes.stream().map(Peer::podCidr).collect(Collectors.joining(","))));
                    // A node behind NAT is reachable only at the address that its packets come from.
                    boolean hasMoved = nodes.size() == 1
                            && !before.getOrDefault(first.podCidr(), first).equals(first);
                    if (hasMoved || !inSession.contains(publicKey)) {
                        text.append("Endpoint=%s:%d\n".formatted(UrlHost.of(first.address()), port(family)));
                    }
                });
        new Command(List.of("wg", "syncconf", name(family), "/dev/stdin"), text.toString(), DEADLINE).runOrThrow();
    }

    private Set<String> peersInSession() {
        long now = InstantSource.system().instant().getEpochSecond();
        return Command.of(DEADLINE, "wg", "show", name(family), "latest-handshakes")
                .runOrThrow()
                .lines()
                .map(line -> line.split("\t"))
                .filter(fields -> !fields[1].equals("0") && Math.abs(now - Long.parseLong(fields[1])) < SESSION_SECONDS)
                .map(fields -> fields[0])
                .collect(Collectors.toSet());
    }
}
