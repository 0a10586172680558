package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.plugin.PluginHandler;
import io.kvorum.kubelet.plugin.PluginRejected;
import java.nio.file.Path;
import java.util.List;

/** Registers CSI drivers: makes them available to this node's pods and publishes them to the cluster. */
public final class CsiPluginHandler implements PluginHandler {
    private final CsiDrivers drivers;
    private final CsiNodePublisher directory;

    public CsiPluginHandler(CsiDrivers drivers, CsiNodePublisher directory) {
        this.drivers = drivers;
        this.directory = directory;
    }

    @Override
    public String type() {
        return "CSIPlugin";
    }

    @Override
    public void add(String name, Path endpoint, List<String> versions) {
        if (versions.stream().noneMatch(version -> version.matches("v?1\\..*"))) {
            throw new PluginRejected("driver %s supports CSI %s, but this node requires 1.x; upgrade the driver"
                    .formatted(name, versions));
        }
        // Pods can use the driver from here on, even while the API server is unreachable.
        drivers.add(name, endpoint);
        directory.add(name, new CsiNodeClient(name, endpoint).info());
    }

    @Override
    public void remove(String name) {
        drivers.remove(name);
        directory.remove(name);
    }
}
