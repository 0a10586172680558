/** Disks that Fibre Channel brings to the node: how they are found among its devices, and come to pods. */
@NullMarked
package io.kvorum.kubelet.fibrechannel;

import org.jspecify.annotations.NullMarked;
