/** The state of a node, as its files show it at a start. */
@NullMarked
package io.kvorum.nodestate.history;

import org.jspecify.annotations.NullMarked;
