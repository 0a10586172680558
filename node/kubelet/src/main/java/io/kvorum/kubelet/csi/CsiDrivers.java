package io.kvorum.kubelet.csi;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** The CSI drivers registered on this node, by name. {@link PluginRegistry} updates it; reads are thread-safe. */
public final class CsiDrivers {
    private final Map<String, CsiNodeClient> drivers = new HashMap<>();

    synchronized Optional<CsiNodeClient> find(String name) {
        return Optional.ofNullable(drivers.get(name));
    }

    /**
     * Returns the client of the named driver, and waits up to {@code longest} for the driver to register. After a reboot, a driver's pod
     * starts together with the pods that need the driver.
     */
    synchronized Optional<CsiNodeClient> await(String name, Duration longest) throws InterruptedException {
        long until = System.nanoTime() + longest.toNanos();
        long leftMillis = longest.toMillis();
        while (!drivers.containsKey(name) && leftMillis > 0) {
            wait(leftMillis);
            leftMillis = (until - System.nanoTime()) / 1_000_000;
        }
        return find(name);
    }

    synchronized void add(String name, Path socket) {
        drivers.put(name, new CsiNodeClient(name, socket));
        notifyAll();
    }

    synchronized void remove(String name) {
        drivers.remove(name);
    }
}
