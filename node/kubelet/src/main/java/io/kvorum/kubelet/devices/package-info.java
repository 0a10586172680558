/** Devices such as graphics cards and cameras, which plugins offer to pods (the device plugin API, v1beta1). */
@NullMarked
package io.kvorum.kubelet.devices;

import org.jspecify.annotations.NullMarked;
