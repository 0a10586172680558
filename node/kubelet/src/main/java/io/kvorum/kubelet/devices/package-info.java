/** The device plugin API (v1beta1), through which plugins offer devices such as GPUs and cameras to pods. */
@NullMarked
package io.kvorum.kubelet.devices;

import org.jspecify.annotations.NullMarked;
