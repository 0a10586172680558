package io.kvorum.network.virtualip;

import io.kvorum.model.EnvironmentFailed;
import io.kvorum.model.task.BackgroundTask;
import io.kvorum.network.NetworkUpdateFailed;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds virtual IP addresses on this node's interface. Each has a kernel lifetime of two seconds and is renewed, so that it expires if
 * this process is killed or stalls. Thread-safe.
 */
public final class VirtualAddresses implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(VirtualAddresses.class);
    private static final int LIFETIME_SECONDS = 2;
    private static final Duration RENEWAL = Duration.ofMillis(500);
    /**
     * The number of initial renewals that announce the address. They last somewhat longer than the previous holder may still respond for
     * the address after its process was killed.
     */
    private static final int RENEWALS_ANNOUNCED_AT_FIRST = 10;
    /** Later announcements are only for neighbours that missed the first ones. */
    private static final int RENEWALS_BETWEEN_ANNOUNCEMENTS = 20;

    private final InetAddress nodeAddress;
    private final Supplier<? extends Collection<InetAddress>> due;
    private final InterfaceAddresses addresses = new InterfaceAddresses();
    private final KernelSocket frames = KernelSocket.forFrames();
    /** Coalesces pending checks. */
    private final BlockingQueue<Boolean> looks = new ArrayBlockingQueue<>(1);

    private final BackgroundTask task;

    /** The renewal count of each address. This and the following fields are guarded by this object. */
    private final SortedMap<InetAddress, Integer> held =
            new TreeMap<>(Comparator.comparing(InetAddress::getHostAddress));

    private @Nullable Interface device;
    private boolean isReleased;

    /**
     * @param nodeAddress selects the interface
     * @param due the addresses that this node should hold; called after each {@link #look} and at each renewal, and must not block
     */
    public VirtualAddresses(String nodeAddress, Supplier<? extends Collection<InetAddress>> due) {
        this.nodeAddress = InetAddress.ofLiteral(nodeAddress);
        this.due = due;
        this.task = BackgroundTask.named("virtual-addresses")
                .continuously()
                .backoff(Duration.ofMillis(100), RENEWAL)
                .expecting(NetworkUpdateFailed.class)
                .onPlatformThread()
                .build(this::renewAndWait);
        task.start();
    }

    /** Signals that this node's assigned addresses may have changed. */
    public void look() {
        looks.offer(true);
    }

    private void renewAndWait() throws InterruptedException {
        boolean holdsAny = renew();
        task.progressed();
        task.idle(() -> holdsAny ? looks.poll(RENEWAL.toMillis(), TimeUnit.MILLISECONDS) : looks.take());
    }

    /** @return whether this node should hold any addresses */
    private synchronized boolean renew() {
        if (isReleased) {
            return false;
        }
        Collection<InetAddress> now = due.get();
        held.keySet().removeIf(address -> !now.contains(address) && giveUp(address));
        try {
            for (InetAddress address : now) {
                renew(address);
            }
        } catch (EnvironmentFailed failure) {
            device = null;
            throw new NetworkUpdateFailed("failed to assign the virtual IP addresses to this node", failure);
        }
        return !now.isEmpty();
    }

    private void renew(InetAddress address) {
        Interface on = device == null ? Interface.with(nodeAddress) : device;
        device = on;
        addresses.lend(address, on.index(), LIFETIME_SECONDS);
        int renewals = held.merge(address, 1, Integer::sum);
        if (renewals == 1) {
            LOG.atInfo()
                    .addKeyValue("address", address.getHostAddress())
                    .addKeyValue("interface", on.name())
                    .log("this node holds the virtual IP address");
        }
        if (renewals <= RENEWALS_ANNOUNCED_AT_FIRST || renewals % RENEWALS_BETWEEN_ANNOUNCEMENTS == 0) {
            announce(address, on);
        }
    }

    private void announce(InetAddress address, Interface on) {
        if (!on.hardware().isEmpty()) {
            for (byte[] frame : NeighbourFrames.of(address, HexFormat.of().parseHex(on.hardware()))) {
                frames.send(frame, on.asDestination(), "announcing the address " + address.getHostAddress());
            }
        }
    }

    /** Removes the address from the interface. An address that cannot be removed expires two seconds later. */
    private boolean giveUp(InetAddress address) {
        try {
            if (device != null) {
                addresses.remove(address, device.index());
            }
            LOG.atInfo()
                    .addKeyValue("address", address.getHostAddress())
                    .log("this node released the virtual IP address");
        } catch (RuntimeException failure) {
            LOG.atWarn().setCause(failure).log("failed to remove a virtual IP address; it will expire shortly");
        }
        return true;
    }

    /** Releases the addresses. */
    @Override
    public void close() {
        task.close();
        synchronized (this) {
            if (!isReleased) {
                isReleased = true;
                held.keySet().forEach(this::giveUp);
                addresses.close();
                frames.close();
            }
        }
    }
}
