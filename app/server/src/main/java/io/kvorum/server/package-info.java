/** Composition root: configuration, parts, start order, stop in reverse. */
@NullMarked
package io.kvorum.server;

import org.jspecify.annotations.NullMarked;
