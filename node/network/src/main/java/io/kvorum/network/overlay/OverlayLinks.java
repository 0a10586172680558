package io.kvorum.network.overlay;

import io.kvorum.network.Command;
import io.kvorum.network.CommandFailed;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures the host's overlay device, routes and neighbour entries, and remembers what it set. Not thread-safe. */
final class OverlayLinks {
    private static final Logger LOG = LoggerFactory.getLogger(OverlayLinks.class);
    private static final Duration DEADLINE = Duration.ofSeconds(30);
    private static final Pattern INVALID_GATEWAY = Pattern.compile("unreachable|No route to host|Invalid argument");

    private final OverlayConfig config;
    private SortedMap<String, Peer> connected = Collections.emptySortedMap();
    private boolean swept;
    private String devicePodCidr = "";
    private String hardwareAddress = "";

    OverlayLinks(OverlayConfig config) {
        this.config = config;
    }

    /** Creates the device for this node's pod CIDR if the backend needs one. Returns its MAC address, or an empty string. */
    String ensureDevice(String podCidr) {
        if (!podCidr.equals(devicePodCidr)) {
            if (config.backend() == OverlayConfig.Backend.VXLAN) {
                hardwareAddress = VxlanDevice.ensure(config, Uplink.of(config.nodeAddress()), podCidr);
            } else {
                VxlanDevice.remove();
            }
            devicePodCidr = podCidr;
        }
        return hardwareAddress;
    }

    void connect(SortedMap<String, Peer> peers) {
        if (!swept) {
            sweep(peers);
            swept = true;
        }
        PeerRoutes routes = config.backend() == OverlayConfig.Backend.VXLAN
                ? PeerRoutes.vxlan(connected, peers)
                : PeerRoutes.hostGateway(
                        connected, peers, Uplink.of(config.nodeAddress()).device());
        if (!routes.isEmpty()) {
            run(List.of("bridge", "-force", "-batch", "-"), routes.forwardingBatch());
            run(List.of("ip", "-force", "-batch", "-"), routes.routeBatch());
        }
        connected = new TreeMap<>(peers);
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

    /** Removes the entries that an earlier process set for nodes that no longer exist. */
    private void sweep(SortedMap<String, Peer> peers) {
        boolean isVxlan = config.backend() == OverlayConfig.Backend.VXLAN;
        Set<String> wanted = new HashSet<>(peers.keySet());
        String listed = isVxlan
                ? Command.of(DEADLINE, "ip", "-4", "route", "show", "dev", VxlanDevice.NAME)
                        .run()
                        .output()
                : "";
        StringBuilder batch = new StringBuilder();
        for (String line : listed.lines().toList()) {
            String range = line.strip().split("\\s+", 2)[0];
            if (range.contains("/") && !wanted.contains(range)) {
                batch.append("route del ")
                        .append(range)
                        .append(" dev ")
                        .append(VxlanDevice.NAME)
                        .append('\n');
            }
        }
        try {
            run(List.of("ip", "-force", "-batch", "-"), batch.toString());
        } catch (CommandFailed failure) {
            LOG.atWarn().addKeyValue("why", failure.getMessage()).log("failed to remove stale routes");
        }
    }
}
