/** Delivers events to watchers. */
@NullMarked
package io.kvorum.engine.watch;

import org.jspecify.annotations.NullMarked;
