/** The gRPC transport for kubelet plugins on Unix sockets. */
@NullMarked
package io.kvorum.kubelet.plugin;

import org.jspecify.annotations.NullMarked;
