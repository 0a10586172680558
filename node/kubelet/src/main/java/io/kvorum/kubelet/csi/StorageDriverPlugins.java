package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.plugin.PluginHandler;
import io.kvorum.kubelet.plugin.PluginRefused;
import java.nio.file.Path;
import java.util.List;

/** Storage drivers as plugins: pods of this node can use them, and the cluster learns of them. */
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
        // Its pods' volumes work from here on, even while no server hears of it.
        drivers.add(name, endpoint);
        directory.add(name, new StorageDriver(name, endpoint).info());
    }

    @Override
    public void remove(String name) {
        drivers.remove(name);
        directory.remove(name);
    }
}
