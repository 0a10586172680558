package io.kvorum.network.proxy;

/** An endpoint of a Service port; {@code local} is true if it is on this node. */
record Backend(String address, int port, boolean local) {}
