/** Grants, renews and expires leases. */
@NullMarked
package io.kvorum.engine.lease;

import org.jspecify.annotations.NullMarked;
