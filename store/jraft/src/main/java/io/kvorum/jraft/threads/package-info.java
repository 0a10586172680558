/** Scheduling priority of the Raft threads. */
@NullMarked
package io.kvorum.jraft.threads;

import org.jspecify.annotations.NullMarked;
