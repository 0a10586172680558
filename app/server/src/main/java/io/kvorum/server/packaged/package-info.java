/** Starts the packaged components that run on the leader. */
@NullMarked
package io.kvorum.server.packaged;

import org.jspecify.annotations.NullMarked;
