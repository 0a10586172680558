package io.kvorum.network.overlay;

import io.kvorum.model.EnvironmentFailed;

/** No network interface of this host has the node's address. */
public final class UplinkUnknown extends EnvironmentFailed {
    UplinkUnknown(String address) {
        super("no network interface of this host has the node's address %s; correct --node-ip".formatted(address));
    }
}
