package io.kvorum.apiserver.proxy;

import java.util.OptionalInt;

/** Tunnels to kubelets that are unreachable at their node addresses. Thread-safe. */
public interface KubeletTunnels {
    /** Returns the port on 127.0.0.1 that forwards to the node's kubelet; empty without a tunnel. */
    OptionalInt port(String node);

    /** For servers without tunnels. */
    static KubeletTunnels none() {
        return node -> OptionalInt.empty();
    }
}
