/** A node's copies of replicated volumes, in the kernel's DRBD. */
@NullMarked
package io.kvorum.drbd;

import org.jspecify.annotations.NullMarked;
