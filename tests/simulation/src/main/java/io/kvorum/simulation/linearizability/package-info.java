/** Checks client histories for linearizability. */
@NullMarked
package io.kvorum.simulation.linearizability;

import org.jspecify.annotations.NullMarked;
