package io.kvorum.network.proxy;

/**
 * An endpoint of a Service port.
 *
 * @param isOnOtherNode false also for an endpoint that names no node, which may be a pod of this one
 */
record Backend(String address, int port, boolean local, boolean isOnOtherNode) {
    Backend(String address, int port, boolean local) {
        this(address, port, local, !local);
    }
}
