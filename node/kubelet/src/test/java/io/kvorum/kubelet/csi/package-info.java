/** Tests of CSI, with a fake driver. */
@NullMarked
package io.kvorum.kubelet.csi;

import org.jspecify.annotations.NullMarked;
