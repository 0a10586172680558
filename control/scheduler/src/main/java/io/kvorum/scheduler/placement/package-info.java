/** Filters, scores and preemption. Each is prepared once per pod and then evaluated per node, without I/O. */
@NullMarked
package io.kvorum.scheduler.placement;

import org.jspecify.annotations.NullMarked;
