/** The reverse tunnels through which servers reach a node's kubelet. */
@NullMarked
package io.kvorum.serverconnection.tunnel;

import org.jspecify.annotations.NullMarked;
