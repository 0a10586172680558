package io.kvorum.network.virtualip;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.network.StandbyState;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps, in the standby, the virtual IPs that the server's process has left on the interface. One owner opens and closes it. */
public final class StandbyAddresses implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyAddresses.class);
    private static final String SERVER = "virtual-ip-server";
    /** k3s-killall.sh reads this row too. */
    private static final String ADDRESSES = "virtual-ips";

    /** The time after which the control plane removes the pods of a silent node from their Services. */
    private static final Duration PRIORITY_PERIOD = Duration.ofSeconds(45);

    private final @Nullable VirtualAddresses addresses;

    /** @param isOnlyServer true if no other server can take the addresses */
    public StandbyAddresses(StandbyState state, boolean isOnlyServer) {
        List<String> server = state.first(SERVER);
        List<InetAddress> inherited =
                server.isEmpty() ? List.of() : assigned(state.first(ADDRESSES), server.getFirst());
        long startNanos = System.nanoTime();
        Supplier<Readiness> readiness = () -> System.nanoTime() - startNanos < PRIORITY_PERIOD.toNanos()
                ? new Readiness(Readiness.Proxy.READY, true, isOnlyServer)
                : new Readiness(Readiness.Proxy.STARTING, false, isOnlyServer);
        addresses = inherited.isEmpty()
                ? null
                : new VirtualAddresses(
                        new VirtualAddresses.Host(server.getFirst(), true, () -> true, readiness),
                        new VirtualAddresses.Cluster(
                                Integer.parseInt(server.get(1)), () -> Long.parseLong(server.get(2))),
                        () -> inherited,
                        _ -> {});
    }

    public static void save(
            String nodeAddress, VirtualAddresses.Cluster cluster, List<InetAddress> addresses, StandbyState state) {
        state.add(
                SERVER,
                nodeAddress,
                Integer.toString(cluster.id()),
                Long.toString(cluster.writes().getAsLong()));
        state.add(ADDRESSES, addresses.stream().map(InetAddress::getHostAddress).toList());
    }

    private static List<InetAddress> assigned(List<String> candidates, String nodeAddress) {
        try {
            Interface device = Interface.with(InetAddress.ofLiteral(nodeAddress));
            return candidates.stream()
                    .map(InetAddress::ofLiteral)
                    .filter(address -> HeldAddresses.isAssigned(address, device))
                    .toList();
        } catch (EnvironmentFailed failure) {
            LOG.atWarn().addKeyValue("reason", failure.getMessage()).log("failed to keep the virtual IP addresses");
            return List.of();
        }
    }

    /** Leaves the addresses to the next process. */
    @Override
    public void close() {
        if (addresses != null) {
            addresses.leave();
        }
    }
}
