/** The one way in which a user's data is deleted: it is kept for a grace period, or erased on stated grounds. */
@NullMarked
package io.kvorum.nodestate.replaced;

import org.jspecify.annotations.NullMarked;
