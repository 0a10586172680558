/** The health model: the problems that checks yield, and the monitor that runs a node's checks. */
@NullMarked
package io.kvorum.model.health;

import org.jspecify.annotations.NullMarked;
