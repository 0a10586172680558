/** Runs an external program to its end, with a deadline and bounded output. */
@NullMarked
package io.kvorum.process;

import org.jspecify.annotations.NullMarked;
