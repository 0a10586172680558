/** The cluster as the scheduler needs it: sums and indexes that each event updates. Owned by the scheduling thread. */
@NullMarked
package io.kvorum.scheduler.state;

import org.jspecify.annotations.NullMarked;
