/** File systems and locks of the disks that iSCSI and Fibre Channel attach to the node. */
@NullMarked
package io.kvorum.kubelet.disk;

import org.jspecify.annotations.NullMarked;
