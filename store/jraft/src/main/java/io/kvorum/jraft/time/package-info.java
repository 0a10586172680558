/** Deadlines, timers and garbage collection pauses. */
@NullMarked
package io.kvorum.jraft.time;

import org.jspecify.annotations.NullMarked;
