package io.kvorum.network.overlay;

import io.kvorum.model.IpFamily;
import io.kvorum.model.IpNetwork;
import io.kvorum.network.IpBatch;
import io.kvorum.network.NetworkUpdateFailed;
import io.kvorum.network.kernel.NetworkDevice;
import io.kvorum.process.Command;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures the overlay's device, routes and neighbor entries for one IP family, and remembers what it set. Not thread-safe. */
final class OverlayLinks {
    private static final Logger LOG = LoggerFactory.getLogger(OverlayLinks.class);
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final Pattern INVALID_GATEWAY = Pattern.compile("unreachable|No route to host|Invalid argument");

    private final OverlayConfig config;
    private final IpFamily family;
    private final IpNetwork podCidr;
    private final Uplink uplink;
    private final String name;
    private final Optional<WireGuardDevice> wireGuard;
    private final String identity;
    private @Nullable SortedMap<String, Peer> connected;

    /** The entries that the kernel rejected, such as a route to a node on another link. */
    private Set<String> rejected = Set.of();

    /** Creates the backend's device, and deletes those of the other backends. */
    OverlayLinks(OverlayConfig config, Uplink uplink, IpNetwork podCidr) {
        this.config = config;
        this.family = config.family();
        this.podCidr = podCidr;
        this.uplink = uplink;
        this.name = switch (config.backend()) {
            case VXLAN -> VxlanDevice.name(family);
            case WIREGUARD -> WireGuardDevice.name(family);
            case HOST_GATEWAY -> uplink.device();
        };
        IpBatch.run(Stream.of(VxlanDevice.name(family), WireGuardDevice.name(family))
                .filter(other ->
                        !other.equals(name) && NetworkDevice.find(other).isPresent())
                .map(other -> "link delete " + other)
                .toList());
        this.wireGuard = Optional.of(config)
                .filter(_ -> config.backend() == OverlayConfig.Backend.WIREGUARD)
                .map(WireGuardDevice::new);
        this.identity = isVxlan()
                ? VxlanDevice.ensure(config, uplink, podCidr.toString())
                : wireGuard.map(WireGuardDevice::publicKey).orElse("");
        if (isTunnel()) {
            configureTunnel();
        }
    }

    static NetworkDevice device(String name) {
        return NetworkDevice.find(name)
                .orElseThrow(() -> new NetworkUpdateFailed("the network interface " + name + " was deleted"));
    }

    private boolean isVxlan() {
        return config.backend() == OverlayConfig.Backend.VXLAN;
    }

    private boolean isTunnel() {
        return config.backend() != OverlayConfig.Backend.HOST_GATEWAY;
    }

    private String ownAddress() {
        return podCidr.addressText() + "/" + family.bits();
    }

    private void configureTunnel() {
        List<String> commands =
                new ArrayList<>(List.of("link set %s mtu %d up".formatted(name, config.podMtuBytes(uplink))));
        if (!device(name).addresses(family).contains(ownAddress())) {
            commands.addAll(List.of("address flush dev " + name, IpBatch.addAddress(ownAddress(), name)));
        }
        IpBatch.run(commands);
    }

    boolean isFor(OverlayConfig otherConfig, IpNetwork otherPodCidr) {
        return config.equals(otherConfig) && podCidr.equals(otherPodCidr);
    }

    Uplink uplink() {
        return uplink;
    }

    /** Returns this node's {@link Peer#identity}. */
    String identity() {
        return identity;
    }

    void connect(SortedMap<String, Peer> peers) {
        if (peers.equals(connected)) {
            return;
        }
        SortedMap<String, Peer> before = connected == null ? new TreeMap<>() : connected;
        if (connected == null && isTunnel()) {
            removeStaleRoutes(peers);
        }
        if (wireGuard.isPresent()) {
            wireGuard.get().connect(before, peers.values());
            // With a worse metric than the bridge's route, which may have the same prefix.
            IpBatch.run(List.of("route replace %s dev %s metric 2048".formatted(config.clusterCidr(), name)));
        } else {
            PeerRoutes routes =
                    isVxlan() ? PeerRoutes.vxlan(before, peers, name) : PeerRoutes.hostGateway(before, peers, name);
            run(List.of("bridge", "-force", "-batch", "-"), routes.forwardingBatch());
            run(List.of("ip", "-force", "-batch", "-"), routes.routeBatch());
        }
        connected = new TreeMap<>(peers);
        rejected = absent(device(name), peers.values()).collect(Collectors.toSet());
    }

    /** Returns true if the kernel lacks entries that a later attempt might add. */
    boolean isIncomplete() {
        return !rejected.isEmpty();
    }

    /** Describes the first part of the configuration that another program has removed or changed. */
    Optional<String> findDamage() {
        if (NetworkDevice.find(uplink.device())
                .filter(found -> found.mtuBytes() == uplink.mtuBytes())
                .isEmpty()) {
            return Optional.of("device " + uplink.device());
        }
        Collection<Peer> peers = connected == null ? List.of() : connected.values();
        return NetworkDevice.find(name)
                .filter(NetworkDevice::isUp)
                .map(found -> absent(found, peers)
                        .filter(entry -> !rejected.contains(entry))
                        .findFirst())
                .orElse(Optional.of("device " + name));
    }

    private Stream<String> absent(NetworkDevice device, Collection<Peer> peers) {
        Collection<Peer> ofVxlan = isVxlan() ? peers : List.of();
        return Stream.of(
                        absent(
                                "address",
                                isTunnel() ? List.of(ownAddress()) : List.of(),
                                () -> device.addresses(family)),
                        absent(
                                "route",
                                wireGuard.isPresent()
                                        ? List.of(config.clusterCidr())
                                        : peers.stream().map(Peer::podCidr).toList(),
                                () -> device.routes(family)),
                        absent(
                                "neighbor",
                                ofVxlan.stream().map(Peer::gateway).toList(),
                                () -> device.neighbors(family)),
                        absent(
                                "forwarding entry",
                                ofVxlan.stream().map(Peer::address).toList(),
                                device::tunnelDestinations))
                .flatMap(List::stream);
    }

    private static List<String> absent(String kind, List<String> wanted, Supplier<Set<String>> read) {
        Set<String> present = wanted.isEmpty() ? Set.of() : read.get();
        return wanted.stream()
                .filter(entry -> !present.contains(entry))
                .map(entry -> kind + " " + entry)
                .toList();
    }

    /**
     * With -force, the batch continues after a failed line. Deleting a missing entry is not a failure, and neither is a gateway that is not
     * on this node's link, because another node chooses it.
     */
    private void run(List<String> words, String batch) {
        if (batch.isEmpty()) {
            return;
        }
        Command.Outcome outcome = new Command(words, batch, DEADLINE).run();
        List<String> errors = outcome.errors()
                .lines()
                .filter(line -> line.startsWith("RTNETLINK answers")
                        && !line.contains("No such process")
                        && !line.contains("No such file"))
                .toList();
        if (errors.isEmpty()) {
            return;
        }
        if (config.backend() == OverlayConfig.Backend.VXLAN
                || !errors.stream().allMatch(INVALID_GATEWAY.asPredicate())) {
            throw new RoutesRejected(outcome.errors().strip());
        }
        LOG.atWarn()
                .addKeyValue("reason", errors.getFirst())
                .log("failed to add the route to a node; host-gw requires all nodes on one link");
    }

    /** Removes the routes of an earlier process: to nodes that no longer exist or, with WireGuard, those of host-gw. */
    private void removeStaleRoutes(SortedMap<String, Peer> peers) {
        String device = isVxlan() ? name : uplink.device();
        IpNetwork clusterCidr = IpNetwork.parse(config.clusterCidr());
        run(
                List.of("ip", "-force", "-batch", "-"),
                device(device).routes(family).stream()
                        .filter(range -> clusterCidr.holdsPart(IpNetwork.parse(range))
                                && !range.equals(ownAddress())
                                && !(isVxlan() && peers.containsKey(range)))
                        .map(range -> "route del " + range + " dev " + device + "\n")
                        .collect(Collectors.joining()));
    }
}
