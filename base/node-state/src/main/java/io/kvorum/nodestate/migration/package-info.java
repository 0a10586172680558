/** Reads the state of a node that has not written the present markers and records. */
@NullMarked
package io.kvorum.nodestate.migration;

import org.jspecify.annotations.NullMarked;
