package io.kvorum.apiserver.proxy;

import java.util.OptionalInt;

/** Tunnels to kubelets that are unreachable at their node addresses. Thread-safe. */
public interface KubeletTunnels {
    /** The port on 127.0.0.1 behind which is the node's kubelet; empty when there is no such way. */
    OptionalInt port(String node);

    /** Of servers that know none. */
    static KubeletTunnels none() {
        return node -> OptionalInt.empty();
    }
}
