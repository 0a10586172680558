/** Composition roots of the server and the agent, which start the components in order and stop them in reverse. */
@NullMarked
package io.kvorum.server;

import org.jspecify.annotations.NullMarked;
