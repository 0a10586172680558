/** Starts and stops the container runtime and the kubelet, on servers and agents. */
@NullMarked
package io.kvorum.server.node;

import org.jspecify.annotations.NullMarked;
