/** Images shared between nodes: each gives what it has, and containerd asks the others before any registry. */
@NullMarked
package io.kvorum.kubelet.mirror;

import org.jspecify.annotations.NullMarked;
