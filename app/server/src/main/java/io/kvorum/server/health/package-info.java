/** Starts the components that report the health of a server and its cluster. */
@NullMarked
package io.kvorum.server.health;

import org.jspecify.annotations.NullMarked;
