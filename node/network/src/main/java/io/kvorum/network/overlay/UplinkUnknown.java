package io.kvorum.network.overlay;

/** No network interface of this host has the node's address. */
public final class UplinkUnknown extends RuntimeException {
    UplinkUnknown(String address) {
        super("no network interface of this host has the node's address %s; correct --node-ip".formatted(address));
    }
}
