package io.kvorum.server;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.kvorum.client.informer.Informers;
import io.kvorum.model.ShutdownStack;
import io.kvorum.network.virtualip.VirtualAddresses;
import io.kvorum.servicelb.AddressPool;
import io.kvorum.servicelb.NodeAddresses;
import io.kvorum.servicelb.VirtualAddressesInUse;
import io.kvorum.store.Store;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Assigns the virtual IPs to this server while it is the datastore leader, so that they fail over with the election. Every server
 * watches Services and nodes, so that a new leader already knows the addresses.
 */
final class LeaderVirtualIps implements AutoCloseable {
    private static final Duration NO_WAITING = Duration.ZERO;

    private final ShutdownStack parts = new ShutdownStack();
    private final VirtualAddresses addresses;
    private volatile Supplier<List<InetAddress>> due = List::of;
    private volatile boolean isLeading;

    /**
     * @param nodeAddress selects the interface that gets the addresses
     * @param ofApi the API server's virtual IP; null for none
     * @param client for the Node and Service informers
     */
    LeaderVirtualIps(
            Store store,
            String nodeAddress,
            @Nullable String ofApi,
            AddressPool pool,
            Supplier<KubernetesClient> client)
            throws InterruptedException {
        List<InetAddress> always =
                Stream.ofNullable(ofApi).map(InetAddress::ofLiteral).toList();
        addresses = parts.started(
                "virtual IPs", new VirtualAddresses(nodeAddress, () -> isLeading ? due.get() : List.of()));
        follow(parts.started("client", client.get()), always, pool);
        store.onLeadership(fence -> {
            isLeading = fence != null;
            addresses.look();
        });
    }

    private void follow(KubernetesClient client, List<InetAddress> always, AddressPool pool)
            throws InterruptedException {
        Informers informers = parts.started("informers", new Informers(client));
        var ofNodes = new NodeAddresses(informers, addresses::look);
        Supplier<List<InetAddress>> ofServices =
                pool.isEmpty() ? List::of : new VirtualAddressesInUse(informers, pool, addresses::look)::now;
        due = () -> ofNodes.without(
                Stream.concat(always.stream(), ofServices.get().stream()).toList());
        informers.start(NO_WAITING);
    }

    @Override
    public void close() {
        parts.close();
    }
}
