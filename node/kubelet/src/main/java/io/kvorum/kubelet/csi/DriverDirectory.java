package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.plugin.PluginRefused;

/** Publishes this node's CSI drivers to the cluster. Thread-safe; may block. */
public interface DriverDirectory {
    /** @throws PluginRefused if the driver's node information conflicts with the Node */
    void add(String driver, NodeInfo info);

    void remove(String driver);
}
