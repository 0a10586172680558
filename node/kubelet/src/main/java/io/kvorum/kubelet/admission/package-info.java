/** Checks whether a new pod fits on this node. */
@NullMarked
package io.kvorum.kubelet.admission;

import org.jspecify.annotations.NullMarked;
