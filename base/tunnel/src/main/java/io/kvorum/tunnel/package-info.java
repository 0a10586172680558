/** Tunnels connections from servers to nodes over a WebSocket that the node opens, with the protocol of K3s agents. */
@NullMarked
package io.kvorum.tunnel;

import org.jspecify.annotations.NullMarked;
