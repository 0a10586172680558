package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.plugin.PluginRefused;

/** Where the cluster learns which drivers this node has. May block; any thread. */
public interface DriverDirectory {
    /** @throws PluginRefused when the node cannot be what the driver says it is */
    void add(String driver, NodeInfo info);

    void remove(String driver);
}
