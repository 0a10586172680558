/** Transfer of the leader's state to a member whose next log entry is no longer retained. */
@NullMarked
package io.kvorum.jraft.transfer;

import org.jspecify.annotations.NullMarked;
