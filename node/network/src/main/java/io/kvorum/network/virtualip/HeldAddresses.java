package io.kvorum.network.virtualip;

import io.kvorum.model.IpNetwork;
import io.kvorum.network.kernel.KernelCallFailed;
import io.kvorum.network.kernel.NetworkDevice;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The virtual IPs on this node's interface. Each has a kernel lifetime and is renewed, so that it expires if no process of this
 * host takes part in the election. Not thread-safe.
 */
final class HeldAddresses implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HeldAddresses.class);

    private static final long RENEWAL_MILLIS = 350;

    private final InterfaceAddresses kernel = new InterfaceAddresses();
    private final Map<InetAddress, Long> renewedAtMillis = new LinkedHashMap<>();
    private final int lifetimeSeconds;

    HeldAddresses(int lifetimeSeconds) {
        this.lifetimeSeconds = lifetimeSeconds;
    }

    /** Returns true if the interface has the address, whichever process has added it. */
    static boolean isAssigned(InetAddress address, Interface device) {
        IpNetwork single = IpNetwork.of(address);
        return NetworkDevice.find(device.name())
                .filter(found -> found.addresses(single.family())
                        .contains(single.addressText() + "/" + single.family().bits()))
                .isPresent();
    }

    /**
     * Adds or renews these addresses, and removes all others. An interface without a carrier gets none: NetworkManager removes its own
     * address from it, would take a remaining one for a manual configuration, and would not ask for a lease again.
     */
    void set(List<InetAddress> wanted, Interface device, long nowMillis) {
        boolean isDue = wanted.stream().anyMatch(address -> isDue(address, nowMillis));
        List<InetAddress> addresses = isDue
                        && NetworkDevice.find(device.name())
                                .filter(NetworkDevice::hasCarrier)
                                .isEmpty()
                ? List.of()
                : wanted;
        var released = new LinkedHashMap<>(renewedAtMillis);
        addresses.forEach(released::remove);
        released.keySet().forEach(address -> release(address, device));
        for (InetAddress address : addresses) {
            Long renewed = renewedAtMillis.get(address);
            if (isDue(address, nowMillis)) {
                kernel.lend(address, device.index(), lifetimeSeconds);
                renewedAtMillis.put(address, nowMillis);
            }
            if (renewed == null) {
                LOG.atInfo()
                        .addKeyValue("address", address.getHostAddress())
                        .addKeyValue("interface", device.name())
                        .log("this node holds the virtual IP address");
            }
        }
    }

    private boolean isDue(InetAddress address, long nowMillis) {
        Long renewed = renewedAtMillis.get(address);
        return renewed == null || nowMillis - renewed >= RENEWAL_MILLIS;
    }

    boolean contains(InetAddress address) {
        return renewedAtMillis.containsKey(address);
    }

    boolean isEmpty() {
        return renewedAtMillis.isEmpty();
    }

    private void release(InetAddress address, Interface device) {
        renewedAtMillis.remove(address);
        try {
            kernel.remove(address, device.index());
            LOG.atInfo()
                    .addKeyValue("address", address.getHostAddress())
                    .log("this node released the virtual IP address");
        } catch (KernelCallFailed failure) {
            LOG.atWarn().setCause(failure).log("failed to remove a virtual IP address; it will expire shortly");
        }
    }

    @Override
    public void close() {
        kernel.close();
    }
}
