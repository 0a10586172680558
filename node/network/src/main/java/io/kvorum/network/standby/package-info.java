/** The standby, which serves in place of a node's process while that is stopped, restarts or hangs. */
@NullMarked
package io.kvorum.network.standby;

import org.jspecify.annotations.NullMarked;
