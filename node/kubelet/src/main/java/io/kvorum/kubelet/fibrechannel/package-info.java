/** Fibre Channel volumes: finds their disks among the host's devices and provides them to pods. */
@NullMarked
package io.kvorum.kubelet.fibrechannel;

import org.jspecify.annotations.NullMarked;
