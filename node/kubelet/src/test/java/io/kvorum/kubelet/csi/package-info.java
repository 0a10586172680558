/** A storage driver for tests, and what is asked of it. */
@NullMarked
package io.kvorum.kubelet.csi;

import org.jspecify.annotations.NullMarked;
