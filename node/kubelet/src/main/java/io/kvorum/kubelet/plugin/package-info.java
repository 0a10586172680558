/** How this node speaks with plugins that listen on unix sockets. */
@NullMarked
package io.kvorum.kubelet.plugin;

import org.jspecify.annotations.NullMarked;
