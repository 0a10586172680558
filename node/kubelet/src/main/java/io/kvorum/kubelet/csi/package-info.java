/** Storage drivers (CSI): how they register on this node, and the calls that bring their volumes to pods. */
@NullMarked
package io.kvorum.kubelet.csi;

import org.jspecify.annotations.NullMarked;
