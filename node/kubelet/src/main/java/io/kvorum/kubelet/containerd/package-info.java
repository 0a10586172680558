/** Configures and supervises containerd, and imports image archives. */
@NullMarked
package io.kvorum.kubelet.containerd;

import org.jspecify.annotations.NullMarked;
