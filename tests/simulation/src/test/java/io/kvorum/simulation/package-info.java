/** Simulates whole store clusters from a seed. The log and time are simulated; everything above the log is real. */
@NullMarked
package io.kvorum.simulation;

import org.jspecify.annotations.NullMarked;
