package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.plugin.PluginHandler;
import io.kvorum.kubelet.plugin.PluginRefused;
import java.nio.file.Path;
import java.util.List;

/** Registers CSI drivers: makes them available to this node's pods and publishes them to the cluster. */
public final class StorageDriverPlugins implements PluginHandler {
    private final StorageDrivers drivers;
    private final DriverDirectory directory;

    public StorageDriverPlugins(StorageDrivers drivers, DriverDirectory directory) {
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
            throw new PluginRefused("driver %s supports CSI %s, but this node requires 1.x; upgrade the driver"
                    .formatted(name, versions));
        }
        // Pods can use the driver from here on, even while the API server is unreachable.
        drivers.add(name, endpoint);
        directory.add(name, new StorageDriver(name, endpoint).info());
    }

    @Override
    public void remove(String name) {
        drivers.remove(name);
        directory.remove(name);
    }
}
