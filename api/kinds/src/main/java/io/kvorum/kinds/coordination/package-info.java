/** Leases. */
@NullMarked
package io.kvorum.kinds.coordination;

import org.jspecify.annotations.NullMarked;
