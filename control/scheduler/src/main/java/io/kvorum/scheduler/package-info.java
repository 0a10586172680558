/** Assigns pods to nodes: one thread applies events and decides, other threads write the decisions to the API. */
@NullMarked
package io.kvorum.scheduler;

import org.jspecify.annotations.NullMarked;
