/** Tests of the device manager, with a fake plugin. */
@NullMarked
package io.kvorum.kubelet.devices;

import org.jspecify.annotations.NullMarked;
