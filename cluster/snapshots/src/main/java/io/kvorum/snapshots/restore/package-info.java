/** Finds, downloads and inspects snapshots and bundles for a restore, without a running server. */
@NullMarked
package io.kvorum.snapshots.restore;

import org.jspecify.annotations.NullMarked;
