package io.kvorum.kubelet.csi;

import io.kvorum.kubelet.plugin.PluginRejected;

/** Publishes this node's CSI drivers to the cluster. Thread-safe; may block. */
public interface CsiNodePublisher {
    /** @throws PluginRejected if the driver's node information conflicts with the Node */
    void add(String driver, NodeInfo info);

    void remove(String driver);
}
