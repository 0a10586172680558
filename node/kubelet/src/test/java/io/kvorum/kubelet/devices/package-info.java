/** A device plugin for tests, and what is asked of it. */
@NullMarked
package io.kvorum.kubelet.devices;

import org.jspecify.annotations.NullMarked;
