/** Container Storage Interface (CSI): registers drivers on this node and mounts their volumes for pods. */
@NullMarked
package io.kvorum.kubelet.csi;

import org.jspecify.annotations.NullMarked;
